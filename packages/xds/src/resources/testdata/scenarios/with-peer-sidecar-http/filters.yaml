- name: envoy.filters.http.jwt_authn
  typed_config:
    "@type": type.googleapis.com/envoy.extensions.filters.http.jwt_authn.v3.JwtAuthentication
- name: lictor.join_header_lines
  typed_config:
    "@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
- name: envoy.filters.http.rbac
  typed_config:
    rules:
      policies:
        from *:
          permissions:
          - any: true
          principals:
          - and_ids:
              ids:
              - authenticated:
                  principal_name:
                    safe_regex:
                      regex: spiffe://CLUSTER\.consul/ns/default/dc/[^/]+/svc/[^/]+
        "peer east: from web":
          permissions:
          - any: true
          principals:
          - and_ids:
              ids:
              - authenticated:
                  principal_name:
                    exact: spiffe://CLUSTER.consul/gateway/mesh/dc/dc1
              - header:
                  name: x-forwarded-client-cert
                  string_match:
                    safe_regex:
                      regex: By=[^;,]*;Hash=[0-9a-f]+(?:;(?:Cert|Chain|Subject)="[^";]*")*;URI=spiffe://PEER\.consul/ns/default/dc/[\w.-]+/svc/(?i:web)
    "@type": type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBAC
