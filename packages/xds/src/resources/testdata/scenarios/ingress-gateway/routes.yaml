- name: "$PORT2"
  virtual_hosts:
  - name: shop
    domains:
    - shop.example
    - "*.shop.example"
    - shop.example:$PORT2
    - "*.shop.example:$PORT2"
    routes:
    - match:
        safe_regex:
          regex: (?i).*(?:\/|%2f|%5c)(?:\.|%2e){2}(?:\/|%2f|%5c|;|%3b|$).*
      direct_response:
        status: 400
    - match:
        prefix: /
      route:
        cluster: shop.default.dc1.internal.CLUSTER.consul
      response_headers_to_remove:
      - x-powered-by
