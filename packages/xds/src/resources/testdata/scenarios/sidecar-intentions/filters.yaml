- name: envoy.filters.http.jwt_authn
  typed_config:
    providers:
      staff:
        issuer: staff
        remote_jwks:
          http_uri:
            uri: https://127.0.0.1:$PORT1/keys
            cluster: jwks_cluster_staff
            timeout: 5s
          cache_duration: 60s
        forward: true
        from_headers:
        - name: x-token
        forward_payload_header: x-claims
        payload_in_metadata: jwt_payload_staff
        clock_skew_seconds: 30
        from_cookies:
        - token
      guests:
        remote_jwks:
          http_uri:
            uri: http://127.0.0.1:$PORT1/keys
            cluster: jwks_cluster_guests
            timeout: 5s
          retry_policy:
            num_retries: 2
        payload_in_metadata: jwt_payload_guests
        clock_skew_seconds: 30
    rules:
    - match:
        prefix: ""
      requires:
        requires_all:
          requirements:
          - requires_any:
              requirements:
              - provider_name: staff
              - allow_missing_or_failed: {}
          - requires_any:
              requirements:
              - provider_name: guests
              - allow_missing_or_failed: {}
    "@type": type.googleapis.com/envoy.extensions.filters.http.jwt_authn.v3.JwtAuthentication
- name: lictor.join_header_lines
  typed_config:
    "@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
- name: envoy.filters.http.rbac
  typed_config:
    rules:
      policies:
        from shop:
          permissions:
          - and_rules:
              rules:
              - or_rules:
                  rules:
                  - and_rules:
                      rules:
                      - header:
                          name: :method
                          string_match:
                            exact: GET
                      - or_rules:
                          rules:
                          - sourced_metadata:
                              metadata_matcher:
                                filter: envoy.filters.http.jwt_authn
                                path:
                                - key: jwt_payload_staff
                                - key: role
                                value:
                                  string_match:
                                    exact: admin
                          - sourced_metadata:
                              metadata_matcher:
                                filter: envoy.filters.http.jwt_authn
                                path:
                                - key: jwt_payload_staff
                                - key: role
                                value:
                                  list_match:
                                    one_of:
                                      string_match:
                                        exact: admin
                  - not_rule:
                      and_rules:
                        rules:
                        - url_path:
                            path:
                              safe_regex:
                                regex: /(?:a|%61)(?:d|%64)(?:m|%6[dD])(?:i|%69)(?:n|%6[eE])(?:(?:\.|%2[eE])+|(?:\.|%2[eE])*(?:;|%3[bB])[^/]*)?.*
                        - header:
                            name: :authority
                            string_match:
                              safe_regex:
                                regex: (?:\C*,\s*)?(?:\C*\.internal)(?:\s*,\C*)?
              - url_path:
                  path:
                    safe_regex:
                      regex: (?i)(?:[^%]|%(?:2[0-24-9a-e]|[37][0-9a-e]|[46][0-9a-f]|5[0-9abd-f])|(?:%c[2-9a-f]|%d[0-9a-f]|%e0%[ab][0-9a-f]|%ed%[89][0-9a-f]|%e[1-9a-cef]%[89ab][0-9a-f]|(?:%f0%[9ab][0-9a-f]|%f[1-3]%[89ab][0-9a-f]|%f4%8[0-9a-f])%[89ab][0-9a-f])%[89ab][0-9a-f])*
              - not_rule:
                  url_path:
                    path:
                      safe_regex:
                        regex: .*/(?:(?:\.|%2[eE])+|(?:\.|%2[eE])*(?:;|%3[bB])[^/]*)(?:/.*)?
              - not_rule:
                  url_path:
                    path:
                      safe_regex:
                        regex: .+//.*|//.+
              - or_rules:
                  rules:
                  - sourced_metadata:
                      metadata_matcher:
                        filter: envoy.filters.http.jwt_authn
                        path:
                        - key: jwt_payload_staff
                        value:
                          present_match: true
                  - sourced_metadata:
                      metadata_matcher:
                        filter: envoy.filters.http.jwt_authn
                        path:
                        - key: jwt_payload_guests
                        value:
                          present_match: true
          principals:
          - authenticated:
              principal_name:
                safe_regex:
                  regex: spiffe://CLUSTER\.consul/ns/default/dc/[^/]+/svc/(?i:shop)
    "@type": type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBAC
