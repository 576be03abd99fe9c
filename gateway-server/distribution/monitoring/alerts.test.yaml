# Run with: promtool test rules alerts.test.yaml
#
# Each case lists all alerts that are firing at a given time, so every other alert must stay quiet. The gateways are
# named a and b, and each series has one sample per minute.
rule_files:
  - alerts.yaml
evaluation_interval: 1m

tests:
  - name: the only gateway restarts, and later stays down
    interval: 1m
    input_series:
      - series: 'up{job="rollcall", instance="a"}'
        values: 1 0 1x7 0x20
    promql_expr_test:
      - expr: &firing sum without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="RollcallUnavailable", severity="critical"}'
            value: 1

  - name: the job has no targets
    interval: 1m
    input_series:
      - series: 'up{job="other", instance="a"}'
        values: 1x10
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: []}
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - labels: '{alertname="RollcallUnavailable", severity="critical"}'
            value: 1

  - name: one of two gateways cannot be scraped, and its slots are unknown
    interval: 1m
    input_series:
      - &a-is-up {series: 'up{job="rollcall", instance="a"}', values: 1x90}
      - series: 'up{job="rollcall", instance="b"}'
        values: 0x20
      - series: 'rollcall_cluster_slots_owned{job="rollcall", instance="a"}'
        values: 32x20
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - labels: '{alertname="RollcallGatewayDown", severity="warning", instance="b"}'
            value: 1

  - name: the store fails briefly, and later for longer
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_store_writable{job="rollcall", instance="a"}'
        values: 1 0 1x3 0x10
      - series: 'rollcall_store_writable{job="rollcall", instance="b"}'
        values: 1 0 1x3 0x10
    promql_expr_test:
      - {expr: *firing, eval_time: 2m, exp_samples: []}
      - expr: *firing
        eval_time: 9m
        exp_samples:
          - labels: '{alertname="RollcallStoreUnwritable", severity="critical"}'
            value: 1

  # A test starts at the Unix time 0, so an earlier backup has a negative time. -124200 is 34.5 hours before the start.
  - name: the backup of a covers b even while a does not report it, until it is old too and is then renewed
    interval: 5m
    input_series:
      - &a-is-up-for-hours {series: 'up{job="rollcall", instance="a"}', values: 1x40}
      - series: 'rollcall_backup_timestamp_seconds{job="rollcall", instance="a"}'
        values: -124200 stale _x31 9900x7
      - series: 'rollcall_backup_timestamp_seconds{job="rollcall", instance="b"}'
        values: -500000x40
    promql_expr_test:
      - {expr: *firing, eval_time: 145m, exp_samples: []}
      - expr: *firing
        eval_time: 155m
        exp_samples:
          - labels: '{alertname="RollcallBackupOld", severity="warning"}'
            value: 1
      - {expr: *firing, eval_time: 170m, exp_samples: []}

  - name: a new gateway has neither a namespace nor a backup, and is installed twice
    interval: 5m
    input_series:
      - *a-is-up-for-hours
      - series: 'rollcall_info{job="rollcall", instance="a", registry="first"}'
        values: 1x3 stale
      - series: 'rollcall_info{job="rollcall", instance="a", registry="second"}'
        values: _x4 1x20
      - series: 'rollcall_token_verifications_total{job="rollcall", instance="a"}'
        values: 0x24
    promql_expr_test:
      - {expr: *firing, eval_time: 70m, exp_samples: []}

  - name: the last namespace is deleted, and later the gateway starts on an empty volume and is restored
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_info{job="rollcall", instance="a", registry="original"}'
        values: 1x19 stale
      - series: 'rollcall_info{job="rollcall", instance="a", registry="empty"}'
        values: _x20 1x9 stale
      - series: 'rollcall_info{job="rollcall", instance="a", registry="restored"}'
        values: _x30 1x10
      - series: 'rollcall_token_verifications_total{job="rollcall", instance="a"}'
        values: 3x19 0x20
      - series: 'rollcall_revision{job="rollcall", instance="a", namespace="alpha"}'
        values: 7x4 stale _x9 7x4 stale _x9 7x10
    promql_expr_test:
      - {expr: *firing, eval_time: 14m, exp_samples: []}
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - labels: '{alertname="RollcallRegistryLost", severity="critical"}'
            value: 1
      - {expr: *firing, eval_time: 35m, exp_samples: []}

  - name: one method is slow on a, while b only delays refusals
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_call_duration_seconds_count{job="rollcall", instance="a", method="RegisterNode"}'
        values: 0+100x30
      - series: 'rollcall_call_duration_seconds_bucket{job="rollcall", instance="a", method="RegisterNode", le="0.5"}'
        values: 0+80x30
      - series: 'rollcall_calls_total{job="rollcall", instance="a", method="RegisterNode", code="UNAUTHENTICATED"}'
        values: 0+0x30
      - series: 'rollcall_call_duration_seconds_count{job="rollcall", instance="a", method="Heartbeat"}'
        values: 0+9000x30
      - series: 'rollcall_call_duration_seconds_bucket{job="rollcall", instance="a", method="Heartbeat", le="0.5"}'
        values: 0+9000x30
      - series: 'rollcall_calls_total{job="rollcall", instance="a", method="Heartbeat", code="UNAUTHENTICATED"}'
        values: 0+0x30
      - series: 'rollcall_call_duration_seconds_count{job="rollcall", instance="b", method="RegisterNode"}'
        values: 0+100x30
      - series: 'rollcall_call_duration_seconds_bucket{job="rollcall", instance="b", method="RegisterNode", le="0.5"}'
        values: 0+45x30
      - series: 'rollcall_calls_total{job="rollcall", instance="b", method="RegisterNode", code="UNAUTHENTICATED"}'
        values: 0+50x30
    promql_expr_test:
      - {expr: *firing, eval_time: 10m, exp_samples: []}
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="RollcallSlowCalls", severity="warning", instance="a"}'
            value: 1

  - name: a is short of heap and file descriptors, while b and another job are not reported
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'jvm_gc_live_data_size_bytes{job="rollcall", instance="a"}'
        values: 90x30
      - series: 'jvm_gc_live_data_size_bytes{job="rollcall", instance="b"}'
        values: 80x30
      - series: 'jvm_gc_max_data_size_bytes{job="rollcall", instance="a"}'
        values: 100x30
      - series: 'jvm_gc_max_data_size_bytes{job="rollcall", instance="b"}'
        values: 100x30
      - series: 'process_files_open_files{job="rollcall", instance="a"}'
        values: 900x30
      - series: 'process_files_open_files{job="rollcall", instance="b"}'
        values: 700x30
      - series: 'process_files_open_files{job="other", instance="c"}'
        values: 900x30
      - series: 'process_files_max_files{job="rollcall", instance="a"}'
        values: 1000x30
      - series: 'process_files_max_files{job="rollcall", instance="b"}'
        values: 1000x30
      - series: 'process_files_max_files{job="other", instance="c"}'
        values: 1000x30
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: []}
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="RollcallHeapAlmostFull", severity="warning", instance="a"}'
            value: 1
          - labels: '{alertname="RollcallFileDescriptorsLow", severity="warning", instance="a"}'
            value: 1

  - name: each active alarm causes one alert, however many gateways raise it
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_alarm{job="rollcall", instance="a", namespace="gateway", type="etcd_space"}'
        values: 1x10
      - series: 'rollcall_alarm{job="rollcall", instance="b", namespace="gateway", type="etcd_space"}'
        values: 1x10
      - series: 'rollcall_alarm{job="rollcall", instance="a", namespace="alpha", type="trust_policy"}'
        values: 1x10
      - series: 'rollcall_alarm{job="rollcall", instance="b", namespace="alpha", type="trust_policy"}'
        values: 1x10
      - series: 'rollcall_alarm{job="rollcall", instance="a", namespace="gateway", type="expires_soon"}'
        values: 1x10
      - series: 'rollcall_alarm{job="rollcall", instance="a", namespace="alpha", type="node_credentials"}'
        values: 1x10
      - series: 'rollcall_alarm{job="rollcall", instance="a", namespace="gateway", type="audit_log"}'
        values: 0x10
      - series: 'rollcall_alarm{job="rollcall", instance="a", namespace="gateway", type="configuration"}'
        values: 0x10
      - series: 'rollcall_alarm{job="rollcall", instance="a", namespace="gateway", type="node_credentials"}'
        values: 0x10
      - series: 'rollcall_alarm{job="other", instance="c", namespace="gateway", type="audit_log"}'
        values: 1x10
    promql_expr_test:
      - {expr: *firing, eval_time: 0m, exp_samples: []}
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - labels: '{alertname="RollcallCriticalAlarm", severity="critical", namespace="gateway", type="etcd_space"}'
            value: 1
          - labels: '{alertname="RollcallAlarm", severity="warning", namespace="alpha", type="trust_policy"}'
            value: 1
          - labels: '{alertname="RollcallCredentialsExpiring", severity="warning", namespace="gateway", type="expires_soon"}'
            value: 1
          - labels: '{alertname="RollcallCredentialsExpiring", severity="warning", namespace="alpha", type="node_credentials"}'
            value: 1
    alert_rule_test:
      - eval_time: 6m
        alertname: RollcallCriticalAlarm
        exp_alerts:
          - exp_labels: {job: rollcall, severity: critical, namespace: gateway, type: etcd_space}
            exp_annotations:
              summary: The alarm etcd_space (gateway) is active on 2 gateway(s).
              runbook: docs/reference/metrics.md#rollcallcriticalalarm

  - name: the old CAs expire, and gateway b lacks beta's new CA
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_ca_expiry_seconds{job="rollcall", instance="a", namespace="alpha", setting="trust-bundle", ca="old"}'
        values: 120-60x10
      - series: 'rollcall_ca_expiry_seconds{job="rollcall", instance="a", namespace="alpha", setting="trust-bundle", ca="new"}'
        values: 9000-60x10
      - series: 'rollcall_ca_expiry_seconds{job="rollcall", instance="a", namespace="beta", setting="trust-bundle", ca="new"}'
        values: 9000-60x10
      - series: 'rollcall_ca_expiry_seconds{job="rollcall", instance="b", namespace="beta", setting="trust-bundle", ca="old"}'
        values: 120-60x10
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: []}
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - labels: '{alertname="RollcallAllCasExpired", severity="critical", namespace="beta", setting="trust-bundle"}'
            value: 1

  - name: a cluster that is down causes one alert, however many gateways report it, until it recovers
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_health{job="rollcall", instance="a", namespace="orders", health="down"}'
        values: 1x20 stale
      - series: 'rollcall_health{job="rollcall", instance="b", namespace="orders", health="down"}'
        values: 1x20 stale
      - series: 'rollcall_health_fault_seconds{job="rollcall", instance="a", namespace="orders"}'
        values: 0+60x20 0x20
    promql_expr_test:
      - {expr: *firing, eval_time: 2m, exp_samples: []}
      - expr: *firing
        eval_time: 4m
        exp_samples:
          - labels: '{alertname="RollcallClusterDown", severity="critical", namespace="orders"}'
            value: 1
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="RollcallClusterDown", severity="critical", namespace="orders"}'
            value: 1
      - {expr: *firing, eval_time: 24m, exp_samples: []}
      - {expr: *firing, eval_time: 30m, exp_samples: []}

  - name: a member stays away, while a stale gateway reports no fault
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_health_fault_seconds{job="rollcall", instance="a", namespace="orders"}'
        values: 0+60x20 0x20
      - series: 'rollcall_health_fault_seconds{job="rollcall", instance="b", namespace="orders"}'
        values: 0x40
      - series: 'rollcall_health{job="rollcall", instance="b", namespace="orders", health="unknown"}'
        values: 1x40
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - labels: '{alertname="RollcallClusterDegraded", severity="warning", namespace="orders"}'
            value: 1
      - {expr: *firing, eval_time: 25m, exp_samples: []}

  - name: a member in a restart loop is ready at every second scrape
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_health_fault_seconds{job="rollcall", instance="a", namespace="orders"}'
        values: 0 0 120 0 240 0 360 0 480 0 600 0 720 0 840 0 960 0
    promql_expr_test:
      - expr: *firing
        eval_time: 14m
        exp_samples:
          - labels: '{alertname="RollcallClusterDegraded", severity="warning", namespace="orders"}'
            value: 1
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - labels: '{alertname="RollcallClusterDegraded", severity="warning", namespace="orders"}'
            value: 1

  - name: a rolling restart takes six minutes for each of three members
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_health_fault_seconds{job="rollcall", instance="a", namespace="orders"}'
        values: 0+60x6 0+60x6 0+60x6 0x10
    promql_expr_test:
      - {expr: *firing, eval_time: 8m, exp_samples: []}
      - {expr: *firing, eval_time: 14m, exp_samples: []}
      - {expr: *firing, eval_time: 20m, exp_samples: []}
      - {expr: *firing, eval_time: 22m, exp_samples: []}

  - name: a single member restarts, and a restarted gateway briefly reports an old fault
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_health{job="rollcall", instance="a", namespace="orders", health="down"}'
        values: 1 stale
      - series: 'rollcall_health_fault_seconds{job="rollcall", instance="a", namespace="orders"}'
        values: 30 0x4 9000 0x10
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: []}
      - {expr: *firing, eval_time: 3m, exp_samples: []}
      - {expr: *firing, eval_time: 8m, exp_samples: []}
      - {expr: *firing, eval_time: 11m, exp_samples: []}

  - name: a member crashes every five minutes, which the gateway reports as one fault from the fifth crash on
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_health_fault_seconds{job="rollcall", instance="a", namespace="orders"}'
        values: 10 0x3 310 0x3 610 0x3 910 0x3 1210+60x23
    promql_expr_test:
      - {expr: *firing, eval_time: 19m, exp_samples: []}
      - expr: *firing
        eval_time: 26m
        exp_samples:
          - labels: '{alertname="RollcallClusterDegraded", severity="warning", namespace="orders"}'
            value: 1

  - name: a cluster that is down is scraped every third minute
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_health{job="rollcall", instance="a", namespace="orders", health="down"}'
        values: 1 _ _ 1 _ _ 1
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - labels: '{alertname="RollcallClusterDown", severity="critical", namespace="orders"}'
            value: 1

  - name: nodes never finish joining
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_health{job="rollcall", instance="a", namespace="orders", health="forming"}'
        values: 1x70
    promql_expr_test:
      - {expr: *firing, eval_time: 50m, exp_samples: []}
      - expr: *firing
        eval_time: 65m
        exp_samples:
          - labels: '{alertname="RollcallClusterStillForming", severity="warning", namespace="orders"}'
            value: 1

  - name: muted and throwaway namespaces are not reported as down or degraded, but as still forming
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_health{job="rollcall", instance="a", namespace="muted-down", health="down"}'
        values: 1x70
      - series: 'rollcall_health_muted{job="rollcall", instance="a", namespace="muted-down"}'
        values: 1x70
      - series: 'rollcall_health_fault_seconds{job="rollcall", instance="a", namespace="muted-degraded"}'
        values: 0+60x70
      - series: 'rollcall_health_muted{job="rollcall", instance="a", namespace="muted-degraded"}'
        values: 1x70
      - series: 'rollcall_health{job="rollcall", instance="a", namespace="muted-forming", health="forming"}'
        values: 1x70
      - series: 'rollcall_health_muted{job="rollcall", instance="a", namespace="muted-forming"}'
        values: 1x70
      - series: 'rollcall_health{job="rollcall", instance="a", namespace="down", health="down"}'
        values: 1x70
      - series: 'rollcall_health_muted{job="rollcall", instance="a", namespace="down"}'
        values: 0x70
      - series: 'rollcall_health_fault_seconds{job="rollcall", instance="a", namespace="degraded"}'
        values: 0+60x70
      - series: 'rollcall_health_muted{job="rollcall", instance="a", namespace="degraded"}'
        values: 0x70
      - series: 'rollcall_health{job="rollcall", instance="a", namespace="forming", health="forming"}'
        values: 1x70
      - series: 'rollcall_health_muted{job="rollcall", instance="a", namespace="forming"}'
        values: 0x70
    promql_expr_test:
      - expr: *firing
        eval_time: 65m
        exp_samples:
          - labels: '{alertname="RollcallClusterDown", severity="critical", namespace="down"}'
            value: 1
          - labels: '{alertname="RollcallClusterDegraded", severity="warning", namespace="degraded"}'
            value: 1
          - labels: '{alertname="RollcallClusterStillForming", severity="warning", namespace="forming"}'
            value: 1
          - labels: '{alertname="RollcallClusterStillForming", severity="warning", namespace="muted-forming"}'
            value: 1

  - name: frequent elections within one epoch, but not a job that restarts, runs again or is muted
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_term{job="rollcall", instance="a", namespace="unstable"}'
        values: 1+4x24
      - series: 'rollcall_epoch{job="rollcall", instance="a", namespace="unstable"}'
        values: 1x24
      - series: 'rollcall_term{job="rollcall", instance="a", namespace="elastic"}'
        values: 1x12 2x3 3x3 4x3
      - series: 'rollcall_epoch{job="rollcall", instance="a", namespace="elastic"}'
        values: 1x24
      - series: 'rollcall_term{job="rollcall", instance="a", namespace="rerun"}'
        values: 1+1x24
      - series: 'rollcall_epoch{job="rollcall", instance="a", namespace="rerun"}'
        values: 1+1x24
      - series: 'rollcall_term{job="rollcall", instance="a", namespace="muted"}'
        values: 1+4x24
      - series: 'rollcall_health_muted{job="rollcall", instance="a", namespace="muted"}'
        values: 1x24
    promql_expr_test:
      - expr: *firing
        eval_time: 24m
        exp_samples:
          - labels: '{alertname="RollcallFrequentElections", severity="warning", namespace="unstable"}'
            value: 1

  - name: a muted namespace still raises the alerts that are not about its health
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_health_muted{job="rollcall", instance="a", namespace="orders"}'
        values: 1x10
      - series: 'rollcall_alarm{job="rollcall", instance="a", namespace="orders", type="namespace_damaged"}'
        values: 1x10
      - series: 'rollcall_alarm{job="rollcall", instance="a", namespace="orders", type="trust_policy"}'
        values: 1x10
      - series: 'rollcall_alarm{job="rollcall", instance="a", namespace="orders", type="node_credentials"}'
        values: 1x10
      - series: 'rollcall_ca_expiry_seconds{job="rollcall", instance="a", namespace="orders", setting="trust-bundle", ca="old"}'
        values: 0-60x10
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - labels: '{alertname="RollcallCriticalAlarm", severity="critical", namespace="orders", type="namespace_damaged"}'
            value: 1
          - labels: '{alertname="RollcallAlarm", severity="warning", namespace="orders", type="trust_policy"}'
            value: 1
          - labels: '{alertname="RollcallCredentialsExpiring", severity="warning", namespace="orders", type="node_credentials"}'
            value: 1
          - labels: '{alertname="RollcallAllCasExpired", severity="critical", namespace="orders", setting="trust-bundle"}'
            value: 1

  - name: an outage and a restart loop end in the last minute of their mutes, and never cause an alert
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_health{job="rollcall", instance="a", namespace="stopped", health="down"}'
        values: 1x40 stale
      - series: 'rollcall_health_fault_seconds{job="rollcall", instance="a", namespace="stopped"}'
        values: 0+60x40 0x40
      - series: 'rollcall_health_muted{job="rollcall", instance="a", namespace="stopped"}'
        values: 1x40 0x40
      - series: 'rollcall_health_fault_seconds{job="rollcall", instance="a", namespace="looping"}'
        values: 10 0x3 310 0x3 610 0x3 910 0x3 1210+60x23 0x40
      - series: 'rollcall_health_muted{job="rollcall", instance="a", namespace="looping"}'
        values: 1x40 0x40
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[80m])', eval_time: 80m, exp_samples: []}

  - name: a mute ends an alert at once, and a fault that outlasts the mute causes it again
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_health{job="rollcall", instance="a", namespace="orders", health="down"}'
        values: 1x40
      - series: 'rollcall_health_fault_seconds{job="rollcall", instance="a", namespace="orders"}'
        values: 0+60x40
      - series: 'rollcall_health_muted{job="rollcall", instance="a", namespace="orders"}'
        values: 0x9 1x9 0x20
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples:
          - labels: '{alertname="RollcallClusterDown", severity="critical", namespace="orders"}'
            value: 1
      - {expr: *firing, eval_time: 10m, exp_samples: []}
      - {expr: *firing, eval_time: 19m, exp_samples: []}
      - {expr: *firing, eval_time: 22m, exp_samples: []}
      - expr: *firing
        eval_time: 23m
        exp_samples:
          - labels: '{alertname="RollcallClusterDown", severity="critical", namespace="orders"}'
            value: 1
      - expr: *firing
        eval_time: 40m
        exp_samples:
          - labels: '{alertname="RollcallClusterDown", severity="critical", namespace="orders"}'
            value: 1

  - name: a missing member and a restart loop outlast their mutes
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_health_fault_seconds{job="rollcall", instance="a", namespace="missing"}'
        values: 0+60x60
      - series: 'rollcall_health_muted{job="rollcall", instance="a", namespace="missing"}'
        values: 1x29 0x30
      - series: 'rollcall_health_fault_seconds{job="rollcall", instance="a", namespace="looping"}'
        values: 10 0x3 310 0x3 610 0x3 910 0x3 1210+60x40
      - series: 'rollcall_health_muted{job="rollcall", instance="a", namespace="looping"}'
        values: 1x29 0x30
    promql_expr_test:
      - {expr: *firing, eval_time: 34m, exp_samples: []}
      - expr: *firing
        eval_time: 37m
        exp_samples:
          - labels: '{alertname="RollcallClusterDegraded", severity="warning", namespace="missing"}'
            value: 1
          - labels: '{alertname="RollcallClusterDegraded", severity="warning", namespace="looping"}'
            value: 1

  - name: a stale gateway has missed the start of one mute and the end of another
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_health{job="rollcall", instance="a", namespace="muted", health="down"}'
        values: 1x10
      - series: 'rollcall_health_muted{job="rollcall", instance="a", namespace="muted"}'
        values: 1x10
      - series: 'rollcall_health{job="rollcall", instance="b", namespace="muted", health="unknown"}'
        values: 1x10
      - series: 'rollcall_health_muted{job="rollcall", instance="b", namespace="muted"}'
        values: 0x10
      - series: 'rollcall_health{job="rollcall", instance="a", namespace="unmuted", health="down"}'
        values: 1x10
      - series: 'rollcall_health_muted{job="rollcall", instance="a", namespace="unmuted"}'
        values: 0x10
      - series: 'rollcall_health{job="rollcall", instance="b", namespace="unmuted", health="unknown"}'
        values: 1x10
      - series: 'rollcall_health_muted{job="rollcall", instance="b", namespace="unmuted"}'
        values: 1x10
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - labels: '{alertname="RollcallClusterDown", severity="critical", namespace="unmuted"}'
            value: 1

  - name: persistent refusals are reported, unlike rare ones, bursts and port scans
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_refusals_total{job="rollcall", instance="a", reason="TOKEN_UNBOUND"}'
        values: 0+4x30
      - series: 'rollcall_refusals_total{job="rollcall", instance="b", reason="TOKEN_UNBOUND"}'
        values: 0+4x30
      - series: 'rollcall_refusals_total{job="rollcall", instance="a", reason="TOKEN_INVALID"}'
        values: 0+1x30
      - series: 'rollcall_refusals_total{job="rollcall", instance="a", reason="TOO_MANY_NODES"}'
        values: 0+1x30
      - series: 'rollcall_refusals_total{job="rollcall", instance="a", reason="RATE_EXCEEDED"}'
        values: 0x10 500x20
      - series: 'rollcall_refusals_total{job="rollcall", instance="a", reason="BAD_FIELD"}'
        values: 0+60x30
      - series: 'rollcall_handshake_failures_total{job="rollcall", instance="a", reason="certificate_expired"}'
        values: 0+60x30
      - series: 'rollcall_handshake_failures_total{job="rollcall", instance="a", reason="certificate_missing"}'
        values: 0+60x30
      - series: 'rollcall_handshake_failures_total{job="rollcall", instance="a", reason="plaintext"}'
        values: 0+60x30
      - series: 'rollcall_handshake_failures_total{job="rollcall", instance="a", reason="key_revoked"}'
        values: 0+60x30
      - series: 'rollcall_refusals_total{job="rollcall", instance="a", reason="MEMORY_BUDGET_EXHAUSTED"}'
        values: 0+1x30
    promql_expr_test:
      - {expr: *firing, eval_time: 12m, exp_samples: []}
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - labels: '{alertname="RollcallCredentialsRefused", severity="warning", reason="TOKEN_UNBOUND"}'
            value: 1
          - labels: '{alertname="RollcallCredentialsRefused", severity="warning", reason="certificate_expired"}'
            value: 1
          - labels: '{alertname="RollcallQuotaReached", severity="warning", reason="TOO_MANY_NODES"}'
            value: 1
          - labels: '{alertname="RollcallCredentialsRefused", severity="warning", reason="key_revoked"}'
            value: 1
          - labels: '{alertname="RollcallQuotaReached", severity="warning", reason="MEMORY_BUDGET_EXHAUSTED"}'
            value: 1

  - name: streams that outlive a renewed credential, and the old CA of a rotation, cause no alert
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_refusals_total{job="rollcall", instance="a", reason="TOKEN_EXPIRED"}'
        values: 0+400x30
      - series: 'rollcall_refusals_total{job="rollcall", instance="a", reason="CERTIFICATE_REQUIRED"}'
        values: 0+30x30
      - series: 'rollcall_alarm{job="rollcall", instance="a", namespace="alpha", type="ca_expired"}'
        values: 1x30
    promql_expr_test:
      - {expr: *firing, eval_time: 25m, exp_samples: []}

  - name: slots lose their owner during a takeover, and later for longer
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_cluster_slots_owned{job="rollcall", instance="a"}'
        values: 32x20
      - series: 'rollcall_cluster_slots_owned{job="rollcall", instance="b"}'
        values: 32 0 32x7 0x10
    promql_expr_test:
      - {expr: *firing, eval_time: 2m, exp_samples: []}
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 13m
        exp_samples:
          - labels: '{alertname="RollcallSlotsWithoutOwner", severity="critical"}'
            value: 1

  - name: one failover and many handovers are normal, but three failovers are not
    interval: 1m
    input_series:
      - *a-is-up
      - series: 'rollcall_cluster_slot_takeovers_total{job="rollcall", instance="a", cause="failover"}'
        values: 0 32x20 64x5 96x10
      - series: 'rollcall_cluster_slot_takeovers_total{job="rollcall", instance="a", cause="handover"}'
        values: 0+32x40
    promql_expr_test:
      - {expr: *firing, eval_time: 20m, exp_samples: []}
      - expr: *firing
        eval_time: 35m
        exp_samples:
          - labels: '{alertname="RollcallFrequentFailovers", severity="warning"}'
            value: 1
