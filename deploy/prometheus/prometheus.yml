# Agents serve metrics when telemetry.prometheus_retention_time is positive. docs/reference/metrics.md lists their names.
# With ACLs, add `authorization: { credentials_file: FILE }` to the first two jobs and to consul_sd_configs. ../README.md lists the rules.
global:
  scrape_interval: 15s
  # The alerts link to their remedies below the address at which your Git host shows this repository.
  # external_labels: { lictor_source: "https://git.example.com/lictor/blob/main/" }
rule_files: [alerts.yml]
scrape_configs:
  # Every agent is a target. State gauges are the same on all servers, but each has its own Raft and event-loop metrics.
  - job_name: lictor
    metrics_path: /v1/agent/metrics
    params: { format: [prometheus] }
    static_configs:
      - targets: [127.0.0.1:8500]
  # On Kubernetes, every agent of deploy/kubernetes. Prometheus' pod needs the labels `lictor-metrics` and `lictor-mesh`, both "yes".
  - job_name: lictor-pods
    metrics_path: /v1/agent/metrics
    params: { format: [prometheus] }
    kubernetes_sd_configs:
      - role: pod
        namespaces: { names: [lictor] }
    relabel_configs:
      - { source_labels: [__meta_kubernetes_pod_label_app, __meta_kubernetes_pod_container_port_name], regex: lictor;http, action: keep }
      - { source_labels: [__meta_kubernetes_pod_node_name], target_label: node }
  # Sidecars that were started with -prometheus-addr and whose services have the tag and the port below, found through the catalog.
  - job_name: lictor-sidecars
    consul_sd_configs:
      - server: 127.0.0.1:8500
        tags: [prometheus]
    relabel_configs:
      - {
          source_labels: [__meta_consul_service_address, __meta_consul_service_metadata_prometheus_port],
          regex: (.+);(\d+),
          replacement: $1:$2,
          target_label: __address__,
        }
      - { source_labels: [__meta_consul_service], target_label: service }
