- name: db/envoy.filters.network.rbac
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
    stat_prefix: connect_authz
    "@type": type.googleapis.com/envoy.extensions.filters.network.rbac.v3.RBAC
- name: payments/envoy.filters.http.jwt_authn
  typed_config:
    "@type": type.googleapis.com/envoy.extensions.filters.http.jwt_authn.v3.JwtAuthentication
- name: payments/lictor.join_header_lines
  typed_config:
    "@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
- name: payments/envoy.filters.http.rbac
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
    "@type": type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBAC
