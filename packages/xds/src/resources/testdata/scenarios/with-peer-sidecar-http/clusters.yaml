- name: local_app
  type: STATIC
  connect_timeout: 5s
  load_assignment:
    cluster_name: local_app
    endpoints:
    - lb_endpoints:
      - endpoint:
          address:
            socket_address:
              address: 127.0.0.1
              port_value: 1
