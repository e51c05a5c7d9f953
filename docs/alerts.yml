# Alert rules for Prometheus over the metrics of e2d and of etcd. "job" is what the scrape configuration calls them.
groups:
  - name: e2d
    rules:
      - alert: E2dGone
        expr: up{job="e2d"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "e2d is unreachable on {{ $labels.instance }}; etcd may still be serving"
      # Fires if no e2d reports on the quorum and no etcd reports a leader. One of the two jobs is enough.
      # Targets that have disappeared from service discovery count as down for a day.
      - alert: EtcdClusterDown
        expr: >-
          count(count_over_time(up{job=~"e2d|etcd"}[1d]))
          unless on () e2d_check_passed{job="e2d", check="quorum"}
          unless on () etcd_server_has_leader{job="etcd"} == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "no node reports that etcd is serving, so the whole cluster may be down; check the machines, and see e2d status on each"
      - alert: EtcdWithoutQuorum
        expr: max(e2d_check_passed{job="e2d", check="quorum"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "etcd has had no quorum for a minute, so clients cannot write; see e2d status on each node"
      - alert: E2dUnhealthy
        expr: e2d_healthy{job="e2d"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "a health check is failing on {{ $labels.instance }}; see e2d health"
      - alert: E2dWarning
        expr: e2d_warning{job="e2d"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has the warning {{ $labels.code }}; see e2d status there"
      - alert: E2dDataAtRisk
        expr: max(e2d_data_at_risk{job="e2d"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the data has fewer replicas or backups than intended; see e2d status"
      - alert: E2dMembersMissing
        expr: >-
          sum by (instance) (e2d_members_by_status{job="e2d", status=~"HEALTHY|UNKNOWN"})
          < on (instance) e2d_required_members{job="e2d"}
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} sees only {{ $value }} healthy members"
      - alert: E2dMemberSick
        expr: max by (member, cause) (max_over_time(e2d_ailment{job="e2d"}[2m]))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.member `the cluster` }} has a health problem ({{ $labels.cause }}); see e2d status"
      - alert: E2dDataDiffers
        expr: max(e2d_data_versions{job="e2d"}) > 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "members have inconsistent data that has not been repaired; see e2d status"
      - alert: E2dHealed
        expr: time() - e2d_healing_time_seconds{job="e2d"} < 3600
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} started an automatic repair because of {{ $labels.cause }}; see e2d explain there"
      - alert: E2dKeysDeleted
        expr: max(e2d_mass_deletion_keys{job="e2d"} and time() - e2d_mass_deletion_time_seconds{job="e2d"} < 900)
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} keys were deleted at once; e2d deletions prints the command to undelete them"
      - alert: E2dNeedsTheOperator
        expr: e2d_state{job="e2d", state="REFUSED"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} needs manual intervention because of conflicting state or configuration; see e2d status"
      - alert: E2dWaits
        expr: e2d_waiting_for{job="e2d"} > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has been waiting for 30 minutes; see e2d status"
      - alert: EtcdDatabaseFills
        expr: e2d_etcd_db_full_time_seconds{job="e2d"} - time() < 7 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "the database of {{ $labels.instance }} will be full in {{ $value | humanizeDuration }} at its recent growth rate"
      - alert: EtcdDatabaseNearlyFull
        expr: e2d_etcd_db_in_use_bytes{job="e2d"} / e2d_etcd_db_quota_bytes{job="e2d"} > 0.8
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "the database of {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its quota; etcd rejects writes at 100%"
      - alert: E2dCertificate
        expr: e2d_certificate_problem{job="e2d"} == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the {{ $labels.certificate }} certificate of {{ $labels.instance }} needs attention; see e2d status"
      - alert: E2dCertificateExpires
        expr: >-
          e2d_certificate_expiry_time_seconds{job="e2d"} - time() < 86400
          unless e2d_certificate_problem{job="e2d"} == 0
        for: 1h
        labels: {severity: critical}
        annotations:
          summary: "the {{ $labels.certificate }} certificate of {{ $labels.instance }} expires within a day"
      - alert: E2dClientCertificate
        expr: max by (client, id) (e2d_client_certificate_problem{job="e2d"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the client certificate {{ $labels.client }} expires soon, or its CA was replaced; see e2d certs list"
      - alert: E2dClientCertificateExpires
        expr: >-
          max by (client, id) (e2d_client_certificate_expiry_time_seconds{job="e2d"}) - time() < 3 * 86400
          unless max by (client, id) (e2d_client_certificate_problem{job="e2d"}) == 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "the client certificate {{ $labels.client }} expires within three days, or has expired; see e2d certs list"
      - alert: E2dPaused
        expr: e2d_nodes_paused{job="e2d"} > 0
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "a node has been paused for a day and makes no repairs; run e2d resume"
      - alert: E2dStandbyBehind
        expr: min(e2d_standby_lag_seconds{job="e2d"}) > 60
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "the standby is {{ $value | humanizeDuration }} behind its primary; see e2d status"
      - alert: E2dStandbyProblem
        expr: max(e2d_standby_problem{job="e2d"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "a standby is stopped, or a primary is fenced or cannot reach its backup store; see e2d status"
      # With two stores, the metrics e2d_store_backup_* take the place of e2d_backup_*, so that an alert names its store.
      - alert: E2dBackupFails
        expr: (e2d_store_backup_failing{job="e2d"} or on (instance) e2d_backup_failing{job="e2d"}) == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "backups are failing{{ with $labels.store }} in {{ . }}{{ end }} on {{ $labels.instance }}; see e2d snapshot status"
      - alert: E2dChangesNotStored
        expr: max by (store) (e2d_store_backup_changes_overdue{job="e2d"} or on (instance) e2d_backup_changes_overdue{job="e2d"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "incremental backups are overdue{{ with $labels.store }} in {{ . }}{{ end }}; see e2d status"
      - alert: E2dBackupWarning
        expr: >-
          (e2d_store_backup_warnings{job="e2d"} or on (instance) e2d_backup_warnings{job="e2d"}) > 0
          unless (e2d_store_backup_failing{job="e2d"} or on (instance) e2d_backup_failing{job="e2d"}) == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "the backup store{{ with $labels.store }} {{ . }}{{ end }} has a problem; see e2d status on {{ $labels.instance }}"
      - alert: E2dBackupTooOld
        expr: >-
          time() - max by (store) (
            e2d_store_backup_current_time_seconds{job="e2d"} or on (instance) e2d_backup_current_time_seconds{job="e2d"}
          ) > 86400
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "no verified full or incremental backup{{ with $labels.store }} in {{ . }}{{ end }} covers the last day's writes"
      - alert: E2dBackupNone
        expr: >-
          count by (store) (e2d_store_backup_failing{job="e2d"} or on (instance) e2d_backup_configured{job="e2d"} == 1)
          unless on (store) (e2d_store_backup_verified_time_seconds{job="e2d"} or on (instance) e2d_backup_verified_time_seconds{job="e2d"})
        for: 1h
        labels: {severity: critical}
        annotations:
          summary: "backups are configured, but no verified backup exists{{ with $labels.store }} in {{ . }}{{ end }}"
  - name: etcd
    rules:
      - alert: EtcdGone
        expr: >-
          up{job="etcd"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "etcd is unreachable on {{ $labels.instance }}; see e2d status there"
      - alert: EtcdWithoutLeader
        expr: >-
          etcd_server_has_leader{job="etcd"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no leader and cannot accept writes"
      - alert: EtcdLeaderChangesOften
        expr: >-
          max(increase(etcd_server_leader_changes_seen_total{job="etcd"}[15m])) >= 4
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the leader changed {{ $value | humanize }} times in 15 minutes: disks or network are too slow"
      - alert: EtcdProposalsFail
        expr: >-
          increase(etcd_server_proposals_failed_total{job="etcd"}[5m]) > 5
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "writes keep failing on {{ $labels.instance }}"
      - alert: EtcdLogSyncSlow
        expr: >-
          histogram_quantile(0.99, sum by (instance, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd"}[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} takes {{ $value | humanizeDuration }} to fsync its WAL (99th percentile); etcd advises less than 10 ms"
      - alert: EtcdCommitSlow
        expr: >-
          histogram_quantile(0.99, sum by (instance, le) (rate(etcd_disk_backend_commit_duration_seconds_bucket{job="etcd"}[5m]))) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} takes {{ $value | humanizeDuration }} to commit to its database (99th percentile); etcd advises less than 25 ms"
      - alert: EtcdNetworkSlow
        expr: >-
          histogram_quantile(0.99, sum by (instance, To, le) (rate(etcd_network_peer_round_trip_time_seconds_bucket{job="etcd"}[5m]))) > 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "a round trip from {{ $labels.instance }} to member {{ $labels.To }} takes {{ $value | humanizeDuration }} (99th percentile)"
      - alert: EtcdFileNearQuota
        expr: >-
          etcd_mvcc_db_total_size_in_bytes{job="etcd"} / (etcd_server_quota_backend_bytes{job="etcd"} > 0) > 0.95
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "the database file of {{ $labels.instance }} is at {{ $value | humanizePercentage }} of its quota, and was not defragmented; see e2d status"
