# Tests of docs/alerts.yml for "promtool test rules". Each series has one sample a minute. A test lists all alerts that fire, or all
# critical ones, so it also fails if there is one too many. Each critical rule must fire in some test.
rule_files: [../../../../docs/alerts.yml]
evaluation_interval: 1m

tests:
  - name: a healthy cluster raises nothing
    interval: 1m
    input_series:
      - {series: 'up{job="e2d", instance="n1"}', values: 1x120}
      - {series: 'up{job="etcd", instance="n1"}', values: 1x120}
      - {series: 'e2d_check_passed{job="e2d", instance="n1", check="quorum"}', values: 1x120}
      - {series: 'e2d_healthy{job="e2d", instance="n1"}', values: 1x120}
      - {series: 'e2d_state{job="e2d", instance="n1", state="RUNNING"}', values: 1x120}
      - {series: 'e2d_state{job="e2d", instance="n1", state="REFUSED"}', values: 0x120}
      - {series: 'e2d_members_by_status{job="e2d", instance="n1", status="HEALTHY"}', values: 3x120}
      - {series: 'e2d_required_members{job="e2d", instance="n1"}', values: 3x120}
      - {series: 'e2d_data_versions{job="e2d", instance="n1"}', values: 1x120}
      - {series: 'e2d_waiting_for{job="e2d", instance="n1"}', values: 0x120}
      - {series: 'e2d_etcd_db_in_use_bytes{job="e2d", instance="n1"}', values: 50x120}
      - {series: 'e2d_etcd_db_quota_bytes{job="e2d", instance="n1"}', values: 100x120}
      - {series: 'e2d_certificate_problem{job="e2d", instance="n1", certificate="peer"}', values: 0x120}
      - {series: 'e2d_certificate_expiry_time_seconds{job="e2d", instance="n1", certificate="peer"}', values: 36000x120}
      - {series: 'e2d_client_certificate_problem{job="e2d", instance="n1", client="app", id="1"}', values: 0x120}
      - {series: 'e2d_client_certificate_expiry_time_seconds{job="e2d", instance="n1", client="app", id="1"}', values: 36000x120}
      - {series: 'e2d_backup_configured{job="e2d", instance="n1"}', values: 1x120}
      - {series: 'e2d_backup_failing{job="e2d", instance="n1"}', values: 0x120}
      - {series: 'e2d_backup_warnings{job="e2d", instance="n1"}', values: 0x120}
      - {series: 'e2d_backup_changes_overdue{job="e2d", instance="n1"}', values: 0x120}
      - {series: 'e2d_backup_verified_time_seconds{job="e2d", instance="n1"}', values: 0x120}
      - {series: 'e2d_backup_current_time_seconds{job="e2d", instance="n1"}', values: 0+60x120}
      - {series: 'etcd_server_has_leader{job="etcd", instance="n1"}', values: 1x120}
      - {series: 'etcd_server_leader_changes_seen_total{job="etcd", instance="n1"}', values: 1x120}
      - {series: 'etcd_server_proposals_failed_total{job="etcd", instance="n1"}', values: 0x120}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd", instance="n1"}', values: 60x120}
      - {series: 'etcd_server_quota_backend_bytes{job="etcd", instance="n1"}', values: 100x120}
    promql_expr_test:
      - {eval_time: 2h, expr: 'count_over_time(ALERTS[2h])', exp_samples: []}

  - name: a Prometheus without these jobs raises nothing
    interval: 1m
    input_series:
      - {series: 'up{job="other", instance="n1"}', values: 0x10}
    promql_expr_test:
      - {eval_time: 10m, expr: 'count_over_time(ALERTS[10m])', exp_samples: []}

  - name: a total outage is critical after two minutes, until the cluster is back
    interval: 1m
    input_series:
      - {series: 'up{job="e2d", instance="n1"}', values: 1 0 0 0 1}
      - {series: 'up{job="e2d", instance="n2"}', values: 1 0 0 0 0}
      - {series: 'up{job="etcd", instance="n1"}', values: 1 0 0 0 1}
      - {series: 'up{job="etcd", instance="n2"}', values: 1 0 0 0 1}
      - {series: 'e2d_check_passed{job="e2d", instance="n1", check="quorum"}', values: 1 stale _ _ 1}
      - {series: 'etcd_server_has_leader{job="etcd", instance="n1"}', values: 1 stale _ _ 1}
    promql_expr_test:
      - {eval_time: 2m, expr: &critical 'count by (alertname) (ALERTS{alertstate="firing", severity="critical"})', exp_samples: []}
      - {eval_time: 3m, expr: *critical, exp_samples: &down [{labels: '{alertname="EtcdClusterDown"}', value: 1}]}
      - {eval_time: 4m, expr: *critical, exp_samples: []}

  - name: a total outage is critical with only the e2d job
    interval: 1m
    input_series:
      - {series: 'up{job="e2d", instance="n1"}', values: 1 0 0 0}
      - {series: 'e2d_check_passed{job="e2d", instance="n1", check="quorum"}', values: 1 stale}
    promql_expr_test:
      - {eval_time: 3m, expr: *critical, exp_samples: *down}

  - name: a total outage is critical with only the etcd job
    interval: 1m
    input_series:
      - {series: 'up{job="etcd", instance="n1"}', values: 1 0 0 0}
      - {series: 'etcd_server_has_leader{job="etcd", instance="n1"}', values: 1 stale}
    promql_expr_test:
      - {eval_time: 0m, expr: ALERTS, exp_samples: []}
      - {eval_time: 3m, expr: *critical, exp_samples: *down}

  - name: an outage is critical if e2d answers but never finishes its start
    interval: 1m
    input_series:
      - {series: 'up{job="e2d", instance="n1"}', values: 1x2}
      - {series: 'e2d_core_active{job="e2d", instance="n1"}', values: 0x2}
    promql_expr_test:
      - {eval_time: 2m, expr: *critical, exp_samples: *down}

  - name: targets that disappear are critical for a day
    interval: 1m
    input_series:
      - {series: 'up{job="e2d", instance="n1"}', values: 1 stale}
      - {series: 'e2d_check_passed{job="e2d", instance="n1", check="quorum"}', values: 1 stale}
    promql_expr_test:
      - {eval_time: 3m, expr: *critical, exp_samples: *down}
      - {eval_time: 23h59m, expr: *critical, exp_samples: *down}
      - {eval_time: 24h1m, expr: *critical, exp_samples: []}

  - name: a target that is replaced by another raises nothing
    interval: 1m
    input_series:
      - {series: 'up{job="e2d", instance="n1"}', values: 1 stale}
      - {series: 'up{job="e2d", instance="n2"}', values: _ 1x9}
      - {series: 'e2d_check_passed{job="e2d", instance="n1", check="quorum"}', values: 1 stale}
      - {series: 'e2d_check_passed{job="e2d", instance="n2", check="quorum"}', values: _ 1x9}
    promql_expr_test:
      - {eval_time: 10m, expr: 'count_over_time(ALERTS[10m])', exp_samples: []}

  - name: the loss of one node is a warning
    interval: 1m
    input_series:
      - {series: 'up{job="e2d", instance="n1"}', values: 0x10}
      - {series: 'up{job="e2d", instance="n2"}', values: 1x10}
      - {series: 'e2d_check_passed{job="e2d", instance="n2", check="quorum"}', values: 1x10}
    promql_expr_test:
      - eval_time: 10m
        expr: &firing 'count by (alertname, severity) (ALERTS{alertstate="firing"})'
        exp_samples: [{labels: '{alertname="E2dGone", severity="warning"}', value: 1}]

  - name: the loss of e2d on all nodes is a warning while etcd has a leader
    interval: 1m
    input_series:
      - {series: 'up{job="e2d", instance="n1"}', values: 0x10}
      - {series: 'up{job="e2d", instance="n2"}', values: 0x10}
      - {series: 'up{job="etcd", instance="n1"}', values: 1x10}
      - {series: 'etcd_server_has_leader{job="etcd", instance="n1"}', values: 1x10}
    promql_expr_test:
      - {eval_time: 10m, expr: *firing, exp_samples: [{labels: '{alertname="E2dGone", severity="warning"}', value: 2}]}

  - name: e2d is down on all nodes, and etcd has no leader
    interval: 1m
    input_series:
      - {series: 'up{job="e2d", instance="n1"}', values: 0x2}
      - {series: 'up{job="etcd", instance="n1"}', values: 1x2}
      - {series: 'etcd_server_has_leader{job="etcd", instance="n1"}', values: 0x2}
    promql_expr_test:
      - eval_time: 2m
        expr: *critical
        exp_samples:
          - {labels: '{alertname="EtcdClusterDown"}', value: 1}
          - {labels: '{alertname="EtcdWithoutLeader"}', value: 1}

  - name: a lost quorum that e2d reports is one critical alert
    interval: 1m
    input_series:
      - {series: 'up{job="e2d", instance="n1"}', values: 1x10}
      - {series: 'up{job="etcd", instance="n1"}', values: 0x10}
      - {series: 'e2d_check_passed{job="e2d", instance="n1", check="quorum"}', values: 0x10}
    promql_expr_test:
      - {eval_time: 10m, expr: *critical, exp_samples: [{labels: '{alertname="EtcdWithoutQuorum"}', value: 1}]}

  - name: each warning that lasts five minutes is an alert with its code
    interval: 1m
    input_series:
      - {series: 'e2d_warning{job="e2d", instance="n1", code="bundle-failed"}', values: 1x5 stale}
      - {series: 'e2d_warning{job="e2d", instance="n1", code="other"}', values: 1x5 stale}
      - {series: 'e2d_warning{job="e2d", instance="n2", code="gossip"}', values: _ 1x4 stale}
    alert_rule_test:
      - eval_time: 5m
        alertname: E2dWarning
        exp_alerts:
          - exp_labels: {severity: warning, job: e2d, instance: n1, code: bundle-failed}
            exp_annotations: {summary: n1 has the warning bundle-failed; see e2d status there}
          - exp_labels: {severity: warning, job: e2d, instance: n1, code: other}
            exp_annotations: {summary: n1 has the warning other; see e2d status there}
      - {eval_time: 6m, alertname: E2dWarning, exp_alerts: []}

  - name: risks to the data, full databases and expiring certificates are critical
    interval: 1m
    input_series:
      - {series: 'e2d_data_versions{job="e2d", instance="n1"}', values: 2x60}
      - {series: 'e2d_state{job="e2d", instance="n1", state="REFUSED"}', values: 1x60}
      - {series: 'e2d_etcd_db_in_use_bytes{job="e2d", instance="n1"}', values: 81x60}
      - {series: 'e2d_etcd_db_quota_bytes{job="e2d", instance="n1"}', values: 100x60}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd", instance="n1"}', values: 96x60}
      - {series: 'etcd_server_quota_backend_bytes{job="etcd", instance="n1"}', values: 100x60}
      - {series: 'e2d_certificate_problem{job="e2d", instance="n1", certificate="peer"}', values: 1x60}
      - {series: 'e2d_certificate_expiry_time_seconds{job="e2d", instance="n1", certificate="peer"}', values: 36000x60}
      - {series: 'e2d_client_certificate_problem{job="e2d", instance="n1", client="app", id="1"}', values: 1x60}
      - {series: 'e2d_client_certificate_expiry_time_seconds{job="e2d", instance="n1", client="app", id="1"}', values: 36000x60}
      - {series: 'e2d_backup_configured{job="e2d", instance="n1"}', values: 1x60}
      - {series: 'e2d_backup_changes_overdue{job="e2d", instance="n1"}', values: 1x60}
      - {series: 'e2d_backup_current_time_seconds{job="e2d", instance="n1"}', values: -86400x60}
    promql_expr_test:
      - eval_time: 1h
        expr: *critical
        exp_samples:
          - {labels: '{alertname="E2dDataDiffers"}', value: 1}
          - {labels: '{alertname="E2dNeedsTheOperator"}', value: 1}
          - {labels: '{alertname="EtcdDatabaseNearlyFull"}', value: 1}
          - {labels: '{alertname="EtcdFileNearQuota"}', value: 1}
          - {labels: '{alertname="E2dCertificateExpires"}', value: 1}
          - {labels: '{alertname="E2dClientCertificateExpires"}', value: 1}
          - {labels: '{alertname="E2dChangesNotStored"}', value: 1}
          - {labels: '{alertname="E2dBackupTooOld"}', value: 1}
          - {labels: '{alertname="E2dBackupNone"}', value: 1}

  - name: with two stores, an alert names its store and is not repeated for the first
    interval: 1m
    input_series:
      - {series: 'e2d_backup_configured{job="e2d", instance="n1"}', values: 1x120}
      - {series: 'e2d_backup_failing{job="e2d", instance="n1"}', values: 1x120}
      - {series: 'e2d_backup_verified_time_seconds{job="e2d", instance="n1"}', values: 1x120}
      - {series: 'e2d_store_backup_failing{job="e2d", instance="n1", store="a"}', values: 1x120}
      - {series: 'e2d_store_backup_failing{job="e2d", instance="n1", store="b"}', values: 0x120}
      - {series: 'e2d_store_backup_verified_time_seconds{job="e2d", instance="n1", store="a"}', values: 1x120}
      - {series: 'e2d_store_backup_changes_overdue{job="e2d", instance="n1", store="b"}', values: 1x120}
    promql_expr_test:
      - eval_time: 2h
        expr: count by (alertname, store) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="E2dBackupFails", store="a"}', value: 1}
          - {labels: '{alertname="E2dBackupNone", store="b"}', value: 1}
          - {labels: '{alertname="E2dChangesNotStored", store="b"}', value: 1}
