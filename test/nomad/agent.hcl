disable_update_check = true
advertise {
  http = "10.77.0.1"
  rpc  = "10.77.0.1"
  serf = "10.77.0.1"
}
server {
  enabled          = true
  bootstrap_expect = 1
}
client {
  enabled           = true
  servers           = ["10.77.0.1"]
  network_interface = "eth0"
  cni_path          = "/run/cni-plugins"
  cpu_total_compute = 4000
  options = {
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean"
    "driver.allowlist"     = "raw_exec"
  }
}
plugin "raw_exec" {
  config { enabled = true }
}
