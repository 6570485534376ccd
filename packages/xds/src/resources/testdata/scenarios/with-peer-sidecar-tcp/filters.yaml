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
              - not_id:
                  or_ids:
                    ids:
                    - authenticated:
                        principal_name:
                          prefix: spiffe://PEER.consul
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
              - not_id:
                  or_ids:
                    ids:
                    - authenticated:
                        principal_name:
                          prefix: spiffe://CLUSTER.consul
              - authenticated:
                  principal_name:
                    safe_regex:
                      regex: spiffe://PEER\.consul/ns/default/dc/[^/]+/svc/(?i:web)
    stat_prefix: connect_authz
    "@type": type.googleapis.com/envoy.extensions.filters.network.rbac.v3.RBAC
