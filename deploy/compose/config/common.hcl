# The configuration of all agents, which the image's entrypoint reads. Each role has an additional folder.

retry_join     = ["server-1", "server-2", "server-3"]
retry_interval = "2s"

tls {
  defaults {
    ca_file         = "/lictor/secrets/ca.pem"
    cert_file       = "/lictor/secrets/cert.pem"
    key_file        = "/lictor/secrets/key.pem"
    verify_outgoing = true
  }
  internal_rpc {
    verify_incoming        = true
    verify_server_hostname = true
  }
}

telemetry { prometheus_retention_time = "5m" }
ui_config { enabled = true }

# Requests are denied unless their token allows them, and calls between services unless an intention does.
acl {
  enabled        = true
  default_policy = "deny"
}
