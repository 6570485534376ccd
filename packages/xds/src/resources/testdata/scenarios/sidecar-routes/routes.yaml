- name: api
  virtual_hosts:
  - name: api
    domains:
    - "*"
    routes:
    - match:
        prefix: /v2/
        headers:
        - name: x-old
          present_match: true
          invert_match: true
        - name: :method
          string_match:
            safe_regex:
              regex: GET|PUT
        query_parameters:
        - name: id
          string_match:
            safe_regex:
              regex: "[0-9]+"
      route:
        cluster: v2.api.default.dc1.internal.CLUSTER.consul
        prefix_rewrite: /
        timeout: 2.500s
        retry_policy:
          retry_on: connect-failure,retriable-status-codes
          num_retries: 3
          retriable_status_codes:
          - 503
        hash_policy:
        - cookie:
            name: user
            ttl: 60s
          terminal: true
        - connection_properties:
            source_ip: true
        idle_timeout: 60s
        request_mirror_policies:
        - cluster: shadow.default.dc1.internal.CLUSTER.consul
          runtime_fraction:
            default_value:
              numerator: 1000000
              denominator: MILLION
      request_headers_to_add:
      - header:
          key: x-from
          value: "%DOWNSTREAM_REMOTE_ADDRESS%"
        append_action: OVERWRITE_IF_EXISTS_OR_ADD
      request_headers_to_remove:
      - x-debug
    - match:
        prefix: /
      route:
        weighted_clusters:
          clusters:
          - name: api.default.dc1.internal.CLUSTER.consul
            weight: 9950
          - name: v2.api.default.dc1.internal.CLUSTER.consul
            weight: 50
            response_headers_to_add:
            - header:
                key: canary
                value: "1"
        hash_policy:
        - cookie:
            name: user
            ttl: 60s
          terminal: true
        - connection_properties:
            source_ip: true
        request_mirror_policies:
        - cluster: shadow.default.dc1.internal.CLUSTER.consul
          runtime_fraction:
            default_value:
              numerator: 1000000
              denominator: MILLION
