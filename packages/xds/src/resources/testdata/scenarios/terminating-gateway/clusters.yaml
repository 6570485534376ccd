- name: db.default.dc1.internal.CLUSTER.consul
  type: EDS
  eds_cluster_config:
    eds_config:
      ads: {}
      resource_api_version: V3
  connect_timeout: 5s
  outlier_detection:
    max_ejection_percent: 10
    always_eject_one_host: false
  common_lb_config:
    healthy_panic_threshold: {}
- name: payments.default.dc1.internal.CLUSTER.consul
  type: LOGICAL_DNS
  connect_timeout: 5s
  lb_policy: MAGLEV
  dns_lookup_family: V4_PREFERRED
  outlier_detection:
    max_ejection_percent: 10
    always_eject_one_host: false
  transport_socket:
    name: tls
    typed_config:
      common_tls_context:
        tls_params:
          tls_maximum_protocol_version: TLSv1_3
        tls_certificates:
        - certificate_chain:
            filename: $DIR/cert.pem
          private_key:
            filename: $DIR/key.pem
        validation_context:
          trusted_ca:
            filename: $DIR/ca.pem
          match_typed_subject_alt_names:
          - san_type: DNS
            matcher:
              exact: payments.example
        alpn_protocols:
        - h2
      sni: payments.example
      "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
  common_lb_config:
    healthy_panic_threshold: {}
  load_assignment:
    cluster_name: payments.default.dc1.internal.CLUSTER.consul
    endpoints:
    - lb_endpoints:
      - endpoint:
          address:
            socket_address:
              address: localhost
              port_value: 1
        health_status: HEALTHY
        load_balancing_weight: 1
    policy:
      overprovisioning_factor: 1000000
  typed_extension_protocol_options:
    envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
      explicit_http_config:
        http2_protocol_options: {}
      "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
  wait_for_warm_on_init: false
