# Alerts for a cluster that Prometheus scrapes as a job "palisade…". alerts-test.yml tests them:
#   promtool test rules alerts-test.yml
groups:
  - name: palisade
    rules:
      - alert: PalisadeNodeDown
        expr: up{job=~"palisade.*"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "Look at the node's process and its log. A cluster of three serves clients without one node, but not without two."

      - alert: PalisadeMemberMissing
        # A pod without a machine is no target, so only the other members miss it.
        expr: min by (job, peer) (palisade_peer_phi) >= 8
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "no node of {{ $labels.job }} hears the member {{ $labels.peer }}"
          description: "'palisade member list' names it. Start it, or remove it if it is gone for good."

      - alert: PalisadeNoLeader
        expr: palisade_raft_has_leader == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} knows no leader"
          description: "If all nodes say so, the cluster serves no clients: start enough nodes for a majority. If only this one does, it cannot reach the others."

      - alert: PalisadeLeaderChangesOften
        expr: increase(palisade_raft_leader_changes_total[15m]) > 4
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} saw {{ $value | humanize }} new leaders within 15 minutes"
          description: "Each change delays clients. Compare palisade_log_sync_duration_seconds and palisade_peer_round_trip_seconds: a slow disk or network costs the leader its role."

      - alert: PalisadeNodeBehind
        expr: palisade_raft_commit_index - palisade_raft_applied_index > 10000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is {{ $value | humanize }} entries behind"
          description: "Until it has caught up, the cluster may not survive the loss of another node. If this grows, its disk or processor is too slow for the load."

      - alert: PalisadeLogDiskSlow
        # A Prometheus that scrapes native histograms has no series of buckets.
        expr: >-
          (histogram_quantile(0.99, rate(palisade_log_sync_duration_seconds[5m]))
          or histogram_quantile(0.99, rate(palisade_log_sync_duration_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "the disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} to sync the log"
          description: "Every write waits for the disks of a majority. Look for other programs that use this disk, or replace it."

      - alert: PalisadeRefusesClients
        expr: sum by (job, instance, reason) (rate(palisade_refusals_total{reason=~"overloaded|no_quorum|deadline|node_failed"}[5m])) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses {{ $value | humanize }} operations per second: {{ $labels.reason }}"
          description: "overloaded: compare palisade_queue_bytes with palisade_queue_limit_bytes to see which limit is reached. no_quorum, deadline: see which stage of palisade_stage_duration_seconds is slow."

      - alert: PalisadeCertificateExpires
        expr: palisade_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "the certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Afterwards nobody can connect to this node. Replace it with palisade certs rotate, or as your CA does it; the node needs no restart."

      - alert: PalisadeDiskAlmostFull
        expr: palisade_saturation_ratio{resource="disk"} >= 0.8
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its room on the disk or in max-state-bytes"
          description: "At 100 % the leader refuses new data, and a node whose log cannot be written stops. Delete keys and compact, free some space, or replace the node with one that has a larger disk."

      - alert: PalisadeWritesStopped
        expr: palisade_store_write_stopped == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} applies nothing while RocksDB merges its files"
          description: "The disk is too slow for the load. See palisade_store_compaction_debt_bytes."

      - alert: PalisadeStatesDiffer
        expr: increase(palisade_state_differences_total[10m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} found members whose states differ"
          description: "The nodes that differ from the majority drop their state and fetch it again. If this happens twice to one node, replace its disk or its memory."

      - alert: PalisadeLogDamaged
        expr: increase(palisade_log_losses_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "the log of {{ $labels.instance }} was damaged"
          description: "The node fetches what is missing from the others. If this happens again, replace the disk."

      - alert: PalisadeClocksDiffer
        expr: increase(palisade_clock_refusals_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses timestamps that are ahead of its clock"
          description: "Check the time synchronisation of all nodes."

      - alert: PalisadeFileDescriptorsRunOut
        expr: process_open_fds{job=~"palisade.*"} / process_max_fds{job=~"palisade.*"} > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors"
          description: "Raise the limit (ulimit -n) and restart the node."

      - alert: PalisadeLimitNear
        expr: palisade_limit_used / palisade_limit_allowed >= 0.7
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of the limit of {{ $labels.limit }}"
          description: "'palisade health' says what frees it."

      - alert: PalisadeQuotaAlmostFull
        expr: palisade_saturation_ratio{resource="quota"} >= 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a quota of which {{ $value | humanizePercentage }} is used"
          description: "'palisade quota list' shows which. Delete keys below its prefix, or raise it."

      - alert: PalisadeBackupIsOld
        expr: palisade_backup_age_seconds > 120
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} sees no backup of the last {{ $value | humanizeDuration }}"
          description: "'palisade health' says why. Check the target of backup-to."

      - alert: PalisadeBackupNeedsAttention
        expr: max by (job) (palisade_backup_problems) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The continuous backup of {{ $labels.job }} has a problem"
          description: "'palisade health' says which, and what to do."

      - alert: PalisadeBackupWasRepaired
        expr: increase(palisade_backup_repairs_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} replaced objects that the backup's target lost or spoiled"
          description: "Its log names them. Check the target's disks, and rules or jobs that delete objects."

      - alert: PalisadeBackupRehearsalFails
        expr: max by (job) (palisade_backup_rehearsal_failing) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The backup of {{ $labels.job }} is not known to restore"
          description: >-
            {{ with printf "min(palisade_backup_rehearsal_age_seconds{job='%s'})" $labels.job | query -}}
            The last rehearsal that succeeded was {{ . | first | value | humanizeDuration }} ago
            {{- with printf "max(palisade_backup_rehearsal_duration_seconds{job='%s'})" $labels.job | query }}
            and took {{ . | first | value | humanizeDuration }}{{ end }}.
            {{ end }}'palisade health' says what is wrong.
