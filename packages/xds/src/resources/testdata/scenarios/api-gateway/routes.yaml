- name: "$PORT1"
  virtual_hosts:
  - name: shop.example
    domains:
    - shop.example
    - shop.example:$PORT1
    routes:
    - match:
        safe_regex:
          regex: (?i).*(?:\/|%2f|%5c)(?:\.|%2e){2}(?:\/|%2f|%5c|;|%3b|$).*
      direct_response:
        status: 400
    - match:
        prefix: /v2/cart
        headers:
        - name: :method
          string_match:
            safe_regex:
              regex: GET
        runtime_fraction:
          default_value:
            numerator: 750000
            denominator: MILLION
      route:
        cluster: cart.default.dc1.internal.CLUSTER.consul
        prefix_rewrite: /cart
        timeout: 2s
        retry_policy:
          retry_on: reset
          num_retries: 2
    - match:
        prefix: /v2/
        headers:
        - name: :method
          string_match:
            safe_regex:
              regex: GET
        runtime_fraction:
          default_value:
            numerator: 750000
            denominator: MILLION
      route:
        cluster: shop.default.dc1.internal.CLUSTER.consul
        prefix_rewrite: /
        timeout: 2s
        retry_policy:
          retry_on: reset
          num_retries: 2
    - match:
        prefix: /v2/
        headers:
        - name: :method
          string_match:
            safe_regex:
              regex: GET
      route:
        cluster: cart.default.dc1.internal.CLUSTER.consul
        prefix_rewrite: /
        timeout: 2s
        retry_policy:
          retry_on: reset
          num_retries: 2
      request_headers_to_add:
      - header:
          key: x-canary
          value: "1"
        append_action: OVERWRITE_IF_EXISTS_OR_ADD
      typed_per_filter_config:
        envoy.filters.http.fault:
          abort:
            http_status: 503
            percentage:
              numerator: 10000
              denominator: MILLION
          "@type": type.googleapis.com/envoy.extensions.filters.http.fault.v3.HTTPFault
  ignore_port_in_host_matching: true
