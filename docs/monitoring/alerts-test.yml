# Tests of alerts.yml, for promtool. Each group shows one fault, and that a healthy node is silent.
rule_files:
  - alerts.yml
evaluation_interval: 15s

tests:
  - name: a cluster without a leader
    interval: 15s
    input_series:
      - series: 'palisade_raft_has_leader{job="palisade-etcd",instance="n1"}'
        values: '1x4 0x20'
      - series: 'palisade_raft_has_leader{job="palisade-etcd",instance="n2"}'
        values: '1x24'
    alert_rule_test:
      - eval_time: 1m
        alertname: PalisadeNoLeader
        exp_alerts: []
      - eval_time: 3m
        alertname: PalisadeNoLeader
        exp_alerts:
          - exp_labels:
              severity: critical
              job: palisade-etcd
              instance: n1
            exp_annotations:
              summary: "n1 knows no leader"
              description: "If all nodes say so, the cluster serves no clients: start enough nodes for a majority. If only this one does, it cannot reach the others."

  - name: a member that is no target, and one that only a single node misses
    interval: 15s
    input_series:
      - series: 'palisade_peer_phi{job="palisade",instance="n1",peer="n3"}'
        values: '0x4 100x20'
      - series: 'palisade_peer_phi{job="palisade",instance="n2",peer="n3"}'
        values: '0x4 100x20'
      - series: 'palisade_peer_phi{job="palisade",instance="n1",peer="n4"}'
        values: '100x24'
      - series: 'palisade_peer_phi{job="palisade",instance="n2",peer="n4"}'
        values: '0x24'
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: []
      - expr: count(ALERTS{alertstate="firing"}) by (alertname, peer)
        eval_time: 4m
        exp_samples:
          - labels: '{alertname="PalisadeMemberMissing",peer="n3"}'
            value: 1

  - name: a limit and a quota that are nearly reached
    interval: 15s
    input_series:
      - series: 'palisade_limit_used{instance="n1",limit="leases"}'
        values: '75000x20'
      - series: 'palisade_limit_allowed{instance="n1",limit="leases"}'
        values: '100000x20'
      - series: 'palisade_limit_used{instance="n1",limit="fences"}'
        values: '60000x20'
      - series: 'palisade_limit_allowed{instance="n1",limit="fences"}'
        values: '100000x20'
      - series: 'palisade_saturation_ratio{instance="n1",resource="quota"}'
        values: '0.9x20'
      - series: 'palisade_saturation_ratio{instance="n1",resource="cpu"}'
        values: '0.9x20'
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"}) by (alertname, limit, resource)
        eval_time: 3m
        exp_samples:
          - labels: '{alertname="PalisadeLimitNear",limit="leases"}'
            value: 1
          - labels: '{alertname="PalisadeQuotaAlmostFull",resource="quota"}'
            value: 1

  - name: one slow disk of two
    interval: 15s
    input_series:
      - series: 'palisade_log_sync_duration_seconds_bucket{job="palisade-etcd",instance="n1",le="0.0128"}'
        values: '0+100x60'
      - series: 'palisade_log_sync_duration_seconds_bucket{job="palisade-etcd",instance="n1",le="0.2048"}'
        values: '0+100x60'
      - series: 'palisade_log_sync_duration_seconds_bucket{job="palisade-etcd",instance="n1",le="+Inf"}'
        values: '0+100x60'
      - series: 'palisade_log_sync_duration_seconds_bucket{job="palisade-etcd",instance="n2",le="0.0128"}'
        values: '0+50x60'
      - series: 'palisade_log_sync_duration_seconds_bucket{job="palisade-etcd",instance="n2",le="0.2048"}'
        values: '0+100x60'
      - series: 'palisade_log_sync_duration_seconds_bucket{job="palisade-etcd",instance="n2",le="+Inf"}'
        values: '0+100x60'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PalisadeLogDiskSlow",alertstate="firing"}) by (instance)
        eval_time: 12m
        exp_samples:
          - labels: '{instance="n2"}'
            value: 1

  - name: a node that is overloaded, while refusals of stale tokens are normal
    interval: 15s
    input_series:
      - series: 'palisade_refusals_total{job="palisade-etcd",instance="n1",reason="overloaded"}'
        values: '0+150x60'
      - series: 'palisade_refusals_total{job="palisade-etcd",instance="n1",reason="fenced"}'
        values: '0+150x60'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PalisadeRefusesClients",alertstate="firing"}) by (reason)
        eval_time: 12m
        exp_samples:
          - labels: '{reason="overloaded"}'
            value: 1

  - name: a node that falls behind, a full disk, and states that differ
    interval: 15s
    input_series:
      - series: 'palisade_raft_commit_index{job="palisade-etcd",instance="n3"}'
        values: '0+2000x60'
      - series: 'palisade_raft_applied_index{job="palisade-etcd",instance="n3"}'
        values: '0+500x60'
      - series: 'palisade_saturation_ratio{job="palisade-etcd",instance="n3",resource="disk"}'
        values: '0.95x60'
      - series: 'palisade_state_differences_total{job="palisade-etcd",instance="n3"}'
        values: '0x40 1x20'
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"}) by (alertname)
        eval_time: 12m
        exp_samples:
          - labels: '{alertname="PalisadeNodeBehind"}'
            value: 1
          - labels: '{alertname="PalisadeDiskAlmostFull"}'
            value: 1
          - labels: '{alertname="PalisadeStatesDiffer"}'
            value: 1

  - name: a certificate that expires in six days, and one that does in eight
    interval: 15s
    input_series:
      - series: 'palisade_certificate_expiry_timestamp_seconds{job="palisade-etcd",instance="n1"}'
        values: '518400x60'
      - series: 'palisade_certificate_expiry_timestamp_seconds{job="palisade-etcd",instance="n2"}'
        values: '691200x60'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PalisadeCertificateExpires",alertstate="firing"}) by (instance)
        eval_time: 12m
        exp_samples:
          - labels: '{instance="n1"}'
            value: 1

  - name: a node that is down, and one that has many problems at once
    interval: 15s
    input_series:
      - series: 'up{job="palisade-etcd",instance="n1"}'
        values: '0x60'
      - series: 'up{job="palisade-etcd",instance="n2"}'
        values: '1x60'
      - series: 'palisade_raft_leader_changes_total{job="palisade-etcd",instance="n2"}'
        values: '0+1x60'
      - series: 'palisade_store_write_stopped{job="palisade-etcd",instance="n2"}'
        values: '1x60'
      - series: 'palisade_log_losses_total{job="palisade-etcd",instance="n2"}'
        values: '0x40 1x20'
      - series: 'palisade_clock_refusals_total{job="palisade-etcd",instance="n2"}'
        values: '0+1x60'
      - series: 'process_open_fds{job="palisade-etcd",instance="n2"}'
        values: '90x60'
      - series: 'process_max_fds{job="palisade-etcd",instance="n2"}'
        values: '100x60'
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"}) by (alertname, instance)
        eval_time: 12m
        exp_samples:
          - labels: '{alertname="PalisadeNodeDown",instance="n1"}'
            value: 1
          - labels: '{alertname="PalisadeLeaderChangesOften",instance="n2"}'
            value: 1
          - labels: '{alertname="PalisadeWritesStopped",instance="n2"}'
            value: 1
          - labels: '{alertname="PalisadeLogDamaged",instance="n2"}'
            value: 1
          - labels: '{alertname="PalisadeClocksDiffer",instance="n2"}'
            value: 1
          - labels: '{alertname="PalisadeFileDescriptorsRunOut",instance="n2"}'
            value: 1

  - interval: 1m
    input_series:
      - series: 'palisade_backup_age_seconds{job="palisade-etcd",instance="n1"}'
        values: '60x10'
      - series: 'palisade_backup_age_seconds{job="palisade-etcd",instance="n2"}'
        values: '0+60x10'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PalisadeBackupIsOld",alertstate="firing"}) by (instance)
        eval_time: 8m
        exp_samples:
          - labels: '{instance="n2"}'
            value: 1

  # The problem moves with the leadership.
  - interval: 1m
    input_series:
      - series: 'palisade_backup_problems{job="palisade-etcd",instance="n1"}'
        values: '0 0 1 0 1 0'
      - series: 'palisade_backup_problems{job="palisade-etcd",instance="n2"}'
        values: '0 0 0 1 0 0'
      - series: 'palisade_backup_repairs_total{job="palisade-etcd",instance="n1"}'
        values: '0 0 0 0 1 1'
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"}) by (alertname)
        eval_time: 3m
        exp_samples: []
      - expr: count(ALERTS{alertstate="firing"}) by (alertname)
        eval_time: 4m
        exp_samples:
          - labels: '{alertname="PalisadeBackupNeedsAttention"}'
            value: 1
          - labels: '{alertname="PalisadeBackupWasRepaired"}'
            value: 1

  - interval: 1m
    input_series:
      - series: 'palisade_backup_rehearsal_failing{job="palisade-etcd",instance="n1"}'
        values: '0 1x20'
      - series: 'palisade_backup_rehearsal_age_seconds{job="palisade-etcd",instance="n1"}'
        values: '86400+60x21'
      - series: 'palisade_backup_rehearsal_duration_seconds{job="palisade-etcd",instance="n1"}'
        values: '12x21'
    alert_rule_test:
      - alertname: PalisadeBackupRehearsalFails
        eval_time: 10m
      - alertname: PalisadeBackupRehearsalFails
        eval_time: 20m
        exp_alerts:
          - exp_labels:
              job: palisade-etcd
              severity: warning
            exp_annotations:
              summary: "The backup of palisade-etcd is not known to restore"
              description: "The last rehearsal that succeeded was 1d 0h 20m 0s ago and took 12s. 'palisade health' says what is wrong."
