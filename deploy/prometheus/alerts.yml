# Each runbook_url is a path in the repository, until prometheus.yml sets the external label lictor_source.
groups:
  - name: lictor
    rules:
      - alert: LictorNoLeader
        # When all servers are down there is no series to sum, so the sum falls back to 0.
        expr: (sum(consul_server_isLeader) or vector(0)) != 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} servers lead, and not one: writes fail"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/disaster-recovery.md#no-leader"
      - alert: LictorUnhealthy
        expr: min(consul_autopilot_healthy) == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A server is not healthy by autopilot's rules
          runbook_url: "{{ $externalLabels.lictor_source }}docs/alerts.md#an-unhealthy-server"
      - alert: LictorNoFailureTolerance
        expr: min(consul_autopilot_failure_tolerance) == 0 and max(consul_members_servers) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The next server that fails takes the quorum with it
          runbook_url: "{{ $externalLabels.lictor_source }}docs/alerts.md#an-unhealthy-server"
      - alert: LictorLeaderChanges
        expr: sum(increase(consul_raft_state_leader[10m])) > 3
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} elections in ten minutes"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/alerts.md#a-slow-server"
      - alert: LictorSlowCommits
        expr: sum by (instance) (rate(consul_raft_commitTime_sum[5m])) / sum by (instance) (rate(consul_raft_commitTime_count[5m])) > 100
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Commits take {{ $value }} ms"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/alerts.md#a-slow-server"
      - alert: LictorLogFailed
        expr: consul_raft_log_failed == 1 or increase(consul_raft_log_failures[10m]) > 2
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot write its Raft log, because its disk is full or fails: lictor doctor shows which"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/disaster-recovery.md#a-full-disk"
      - alert: LictorDiskNearlyFull
        expr: consul_server_disk_low == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/disaster-recovery.md#a-full-disk"
      - alert: LictorRaftSnapshotsFail
        expr: increase(consul_raft_snapshot_failed[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot write a Raft snapshot, so its log keeps growing"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/disaster-recovery.md#a-full-disk"
      - alert: LictorMemoryShort
        expr: consul_server_memory_short == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is nearing its memory limit"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/alerts.md#memory"
      - alert: LictorMemoryFull
        expr: consul_server_memory_full == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is at its memory limit: writes that add data are refused"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/alerts.md#memory"
      - alert: LictorEventLoopDelay
        expr: consul_runtime_event_loop_delay_p99 > 100
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} keeps others waiting for {{ $value }} ms"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/alerts.md#a-slow-server"
      - alert: LictorApplyFault
        expr: increase(consul_fsm_apply_fault[10m]) > 0
        labels: { severity: critical }
        annotations:
          summary: A committed command could not be applied
          runbook_url: "{{ $externalLabels.lictor_source }}docs/alerts.md#a-command-that-was-not-applied"
      - alert: LictorClientWithoutServers
        expr: rate(consul_client_rpc_failed[5m]) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} reaches no server: it answers from its cache"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/alerts.md#a-client-without-servers"
      - alert: LictorLeafExpires
        expr: lictor_proxy_leaf_expiry_seconds < 3600
        labels: { severity: critical }
        annotations:
          summary: "A sidecar's certificate ends in {{ $value }} s and was not renewed"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/alerts.md#a-leaf-that-is-not-renewed"
      - alert: LictorSnapshotOld
        # Servers without a schedule report NaN, which is not greater than anything.
        expr: min(consul_snapshot_scheduled_age) > 2 * max(consul_snapshot_scheduled_interval)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The last verified snapshot is {{ $value }} s old"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/alerts.md#scheduled-snapshots"
      - alert: LictorSnapshotsFail
        expr: max(consul_snapshot_scheduled_failures) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} scheduled snapshots in a row have failed: lictor doctor shows the error"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/alerts.md#scheduled-snapshots"
      # The gauges of expiry are 0 or NaN on agents that have no such certificate or do not lead.
      - alert: LictorRootExpires
        expr: consul_mesh_active_root_ca_expiry != 0 and consul_mesh_active_root_ca_expiry < 28 * 86400
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The mesh's root ends in {{ $value | humanizeDuration }}: rotate it"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/disaster-recovery.md#expired-mesh-root"
      - alert: LictorSigningCertificateExpires
        # Without an intermediate both gauges show the root, which has its own alert.
        expr: consul_mesh_active_signing_ca_expiry < 14 * 86400 and consul_mesh_active_signing_ca_expiry < consul_mesh_active_root_ca_expiry
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The certificate that signs leaves ends in {{ $value | humanizeDuration }} and was not renewed"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/disaster-recovery.md#expired-mesh-root"
      - alert: LictorAgentCertificateExpires
        # A certificate from the servers never has more than three days left by default, and is renewed before its last seven hours.
        expr: >-
          consul_agent_tls_cert_expiry != 0 and (consul_agent_tls_cert_expiry < 3600 or
          (consul_agent_tls_cert_expiry < 28 * 86400 and max_over_time(consul_agent_tls_cert_expiry[14d]) > 4 * 86400))
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/disaster-recovery.md#expired-agent-certificates"
      # Only the controller for Kubernetes has the following series.
      - alert: LictorControllerHasNoLeader
        expr: max(lictor_controller_leader) == 0 or (max(max_over_time(lictor_controller_leader[1h])) unless max(lictor_controller_leader))
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "No replica of the controller leads, so new pods of the mesh cannot start"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/alerts.md#the-controller-for-kubernetes"
      - alert: LictorControllerCannotReconcile
        expr: max by (part) (lictor_controller_queue_failing) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The part {{ $labels.part }} of the controller keeps failing: its log has the key and the error"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/alerts.md#the-controller-for-kubernetes"
      - alert: LictorControllerCannotWatch
        expr: sum(rate(lictor_controller_watch_failures_total[3m])) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The controller cannot follow the API server, and works with old objects"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/alerts.md#the-controller-for-kubernetes"
      - alert: LictorWebhookFails
        expr: sum by (path) (increase(lictor_controller_webhook_duration_ms_count{result="error"}[5m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "The webhook {{ $labels.path }} has refused objects on which it could not decide"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/alerts.md#the-controller-for-kubernetes"
      - alert: LictorWebhookSlow
        expr: histogram_quantile(0.99, sum by (path, le) (rate(lictor_controller_webhook_duration_ms_bucket[5m]))) > 2500
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The webhook {{ $labels.path }} takes {{ $value }} ms, and the API server gives up after 10 s"
          runbook_url: "{{ $externalLabels.lictor_source }}docs/alerts.md#the-controller-for-kubernetes"
