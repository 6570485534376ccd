- name: envoy.filters.network.rbac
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
