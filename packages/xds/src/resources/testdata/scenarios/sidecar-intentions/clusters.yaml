- name: local_app
  type: STATIC
  connect_timeout: 5s
  load_assignment:
    cluster_name: local_app
    endpoints:
    - lb_endpoints:
      - endpoint:
          address:
            socket_address:
              address: 127.0.0.1
              port_value: 1
- name: jwks_cluster_staff
  type: STATIC
  connect_timeout: 5s
  transport_socket:
    name: tls
    typed_config:
      common_tls_context:
        tls_params:
          tls_maximum_protocol_version: TLSv1_3
        validation_context:
          trusted_ca:
            filename: $DIR/ca.pem
          match_typed_subject_alt_names:
          - san_type: IP_ADDRESS
            matcher:
              exact: 127.0.0.1
      "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
  load_assignment:
    cluster_name: jwks_cluster_staff
    endpoints:
    - lb_endpoints:
      - endpoint:
          address:
            socket_address:
              address: 127.0.0.1
              port_value: $PORT1
- name: jwks_cluster_guests
  type: STATIC
  connect_timeout: 5s
  load_assignment:
    cluster_name: jwks_cluster_guests
    endpoints:
    - lb_endpoints:
      - endpoint:
          address:
            socket_address:
              address: 127.0.0.1
              port_value: $PORT1
