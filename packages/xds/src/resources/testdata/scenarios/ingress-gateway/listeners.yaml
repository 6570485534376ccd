- name: db:127.0.0.1:$PORT1
  address:
    socket_address:
      address: 127.0.0.1
      port_value: $PORT1
  filter_chains:
  - filters:
    - name: envoy.filters.network.connection_limit
      typed_config:
        stat_prefix: inbound_connection_limit
        max_connections: "16384"
        "@type": type.googleapis.com/envoy.extensions.filters.network.connection_limit.v3.ConnectionLimit
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: upstream.db.default.default.dc1
        cluster: db.default.dc1.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
  traffic_direction: OUTBOUND
- name: http:127.0.0.1:$PORT2
  address:
    socket_address:
      address: 127.0.0.1
      port_value: $PORT2
  filter_chains:
  - filters:
    - name: envoy.filters.network.connection_limit
      typed_config:
        stat_prefix: inbound_connection_limit
        max_connections: "16384"
        "@type": type.googleapis.com/envoy.extensions.filters.network.connection_limit.v3.ConnectionLimit
    - name: envoy.filters.network.http_connection_manager
      typed_config:
        stat_prefix: ingress_upstream_$PORT2
        rds:
          config_source:
            ads: {}
            resource_api_version: V3
          route_config_name: "$PORT2"
        http_filters:
        - name: envoy.filters.http.lua
          typed_config:
            default_source_code:
              inline_string: |-
                local reasons = { ["RBAC: access denied: "] = "RBAC: access denied", ["local_rate_limited: "] = "local_rate_limited", ["local application: "] = "the service is unavailable", ["connect E"] = "the service is unavailable", ["getaddrinfo E"] = "the service is unavailable", ["the TLS files of "] = "the service is unavailable", ["no healthy upstream: "] = "the service is unavailable", ["upstream connect error"] = "the service is unavailable", ["upstream overflow: "] = "the service is unavailable" }

                local function public_reason_of(reason)
                  for prefix, text in pairs(reasons) do
                    if reason:sub(1, #prefix) == prefix then return text end
                  end
                end

                local function hide_reason(response)
                  local headers = response:headers()
                  local text, message = headers:get("x-lictor-public-reason"), headers:get("grpc-message")
                  headers:remove("x-lictor-public-reason")
                  if message then headers:replace("grpc-message", text or public_reason_of((message:gsub("%%20", " "))) or message) end
                  if tonumber(headers:get(":status")) < 400 or not (headers:get("content-type") or ""):find("^text/plain") then return end
                  local length = tonumber(headers:get("content-length") or "")
                  local body = length and length <= 16384 and response:body()
                  text = body and (text or public_reason_of(body:getBytes(0, body:length())))
                  if text then response:headers():replace("content-length", body:setBytes(text .. "\n")) end
                end

                local function grant_origin(headers, origin)
                  headers:replace("access-control-allow-origin", origin)
                  if headers:get("access-control-expose-headers") ~= "*" or headers:get("access-control-allow-credentials") ~= "true" then return end
                  local names = {}
                  for name in pairs(headers) do
                    if name ~= ":status" then table.insert(names, name) end
                  end
                  headers:replace("access-control-expose-headers", table.concat(names, ", "))
                end

                function envoy_on_request(request)
                  if request:metadata():get("grants_origin") then
                    request:streamInfo():dynamicMetadata():set("lictor.cors", "origin", request:headers():get("origin"))
                  end
                end

                function envoy_on_response(response)
                  hide_reason(response)
                  local cors = response:streamInfo():dynamicMetadata():get("lictor.cors")
                  if cors then grant_origin(response:headers(), cors.origin) end
                end
            "@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
        - name: envoy.filters.http.fault
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.http.fault.v3.HTTPFault
        - name: envoy.filters.http.router
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
        tracing:
          random_sampling: {}
        http2_protocol_options:
          max_concurrent_streams: 1024
          initial_stream_window_size: 262144
          initial_connection_window_size: 1048576
        use_remote_address: false
        upgrade_configs:
        - upgrade_type: websocket
        max_request_headers_kb: 60
        normalize_path: true
        preserve_external_request_id: true
        common_http_protocol_options:
          idle_timeout: 620s
        request_headers_timeout: 30s
        "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
    transport_socket:
      name: tls
      typed_config:
        common_tls_context:
          tls_params:
            tls_minimum_protocol_version: TLSv1_2
            tls_maximum_protocol_version: TLSv1_3
            cipher_suites:
            - ECDHE-ECDSA-AES128-GCM-SHA256
          alpn_protocols:
          - http/1.1
          tls_certificate_sds_secret_configs:
          - name: edge-leaf
            sds_config:
              ads: {}
              resource_api_version: V3
        "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.DownstreamTlsContext
    transport_socket_connect_timeout: 10s
  listener_filters:
  - name: envoy.filters.listener.tls_inspector
    typed_config:
      "@type": type.googleapis.com/envoy.extensions.filters.listener.tls_inspector.v3.TlsInspector
  traffic_direction: OUTBOUND
