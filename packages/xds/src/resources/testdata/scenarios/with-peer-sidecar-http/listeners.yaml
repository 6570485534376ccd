- name: public_listener:127.0.0.1:$PORT0
  address:
    socket_address:
      address: 127.0.0.1
      port_value: $PORT0
  filter_chains:
  - filters:
    - name: envoy.filters.network.http_connection_manager
      typed_config:
        stat_prefix: public_listener
        route_config:
          name: public_listener
          virtual_hosts:
          - name: public_listener
            domains:
            - "*"
            routes:
            - match:
                prefix: /
              route:
                cluster: local_app
        http_filters:
        - name: lictor.relayed_caller
          typed_config:
            default_source_code:
              inline_string: |
                function envoy_on_request(request)
                  local sent, appended = request:headers():get("x-forwarded-client-cert"):match("^(.*),(By=.*)$")
                  if sent == nil then return end
                  local caller = request:streamInfo():downstreamSslConnection():uriSanPeerCertificate()[1]
                  local gateway = "spiffe://CLUSTER.consul/gateway/mesh/dc/dc1"
                  request:headers():replace("x-forwarded-client-cert", caller == gateway and sent or appended)
                end
            "@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
        - name: envoy.filters.http.jwt_authn
          config_discovery:
            config_source:
              ads: {}
              resource_api_version: V3
            type_urls:
            - type.googleapis.com/envoy.extensions.filters.http.jwt_authn.v3.JwtAuthentication
        - name: lictor.join_header_lines
          config_discovery:
            config_source:
              ads: {}
              resource_api_version: V3
            type_urls:
            - type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
        - name: envoy.filters.http.rbac
          config_discovery:
            config_source:
              ads: {}
              resource_api_version: V3
            type_urls:
            - type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBAC
        - name: envoy.filters.http.router
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
        tracing:
          random_sampling: {}
        forward_client_cert_details: APPEND_FORWARD
        set_current_client_cert_details:
          subject: true
          cert: true
          dns: true
          uri: true
          chain: true
        upgrade_configs:
        - upgrade_type: websocket
        normalize_path: true
        common_http_protocol_options: {}
        "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
    metadata:
      filter_metadata:
        lictor:
          denied:
          - east/*
    transport_socket:
      name: tls
      typed_config:
        common_tls_context:
          tls_params:
            tls_maximum_protocol_version: TLSv1_3
          alpn_protocols:
          - http/1.1
          tls_certificate_sds_secret_configs:
          - name: leaf:shop
            sds_config:
              ads: {}
              resource_api_version: V3
          combined_validation_context:
            default_validation_context:
              match_typed_subject_alt_names:
              - san_type: URI
                matcher:
                  prefix: spiffe://CLUSTER.consul/
            validation_context_sds_secret_config:
              name: roots
              sds_config:
                ads: {}
                resource_api_version: V3
        require_client_certificate: true
        disable_stateless_session_resumption: true
        disable_stateful_session_resumption: true
        "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.DownstreamTlsContext
  traffic_direction: INBOUND
