# Prometheus alert rules for one Rollcall gateway or one gateway cluster, scraped as the job "rollcall".
# A critical alert needs a response now, and a warning within a working day.
#
# Every gateway of a gateway cluster reports every namespace. Rules about a namespace therefore aggregate the gateways
# without adding their values. A gateway whose copy of the state is stale reports every health as unknown.
groups:
  - name: rollcall-gateways
    rules:
      - alert: RollcallUnavailable
        expr: sum by (job) (up{job="rollcall"}) == 0 or absent(up{job="rollcall"})
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Prometheus cannot scrape any Rollcall gateway.
          runbook: docs/reference/metrics.md#rollcallunavailable

      - alert: RollcallGatewayDown
        expr: up{job="rollcall"} == 0 and on (job) up{job="rollcall"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Prometheus cannot scrape the gateway {{ $labels.instance }}, but other gateways are running.
          runbook: docs/reference/metrics.md#rollcallgatewaydown

      - alert: RollcallStoreUnwritable
        expr: count by (job) (rollcall_store_writable{job="rollcall"} == 0)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: '{{ $value }} gateway(s) cannot store changes and refuse writes.'
          runbook: docs/reference/metrics.md#rollcallstoreunwritable

      # Failed calls are subtracted from the slow calls, because the gateway delays some refusals on purpose.
      - alert: RollcallSlowCalls
        expr: |
          max by (job, instance) (
            (
                rate(rollcall_call_duration_seconds_count{job="rollcall"}[5m])
              - ignoring (le) rate(rollcall_call_duration_seconds_bucket{job="rollcall", le="0.5"}[5m])
              - sum without (code) (rate(rollcall_calls_total{job="rollcall", code!="OK"}[5m]))
            )
            / (rate(rollcall_call_duration_seconds_count{job="rollcall"}[5m]) > 0)
          ) > 0.1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value | humanizePercentage }} of the calls to a method of {{ $labels.instance }} take over 0.5 s.'
          runbook: docs/reference/metrics.md#rollcallslowcalls

      - alert: RollcallHeapAlmostFull
        expr: jvm_gc_live_data_size_bytes{job="rollcall"} / (jvm_gc_max_data_size_bytes{job="rollcall"} > 0) > 0.85
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The heap of {{ $labels.instance }} is {{ $value | humanizePercentage }} full after garbage collection.
          runbook: docs/reference/metrics.md#rollcallheapalmostfull

      - alert: RollcallFileDescriptorsLow
        expr: process_files_open_files{job="rollcall"} / process_files_max_files{job="rollcall"} > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors.'
          runbook: docs/reference/metrics.md#rollcallfiledescriptorslow

      # A backup at any gateway covers the whole gateway cluster, so the rule uses the newest backup time that any
      # gateway has reported. It looks back seven days, so that a gateway that is restarting or has lost its record of
      # the backup neither triggers nor ends the alert. An age of decades means that the file last-backup in the data
      # directory is unreadable. The next backup replaces that file.
      - alert: RollcallBackupOld
        expr: time() - max by (job) (max_over_time(rollcall_backup_timestamp_seconds{job="rollcall"}[7d])) > 36 * 3600
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The newest backup of the gateway is {{ $value | humanizeDuration }} old.
          runbook: docs/reference/metrics.md#rollcallbackupold

      # A gateway that starts on the wrong volume or etcd prefix finds an empty store, behaves like a new installation,
      # and raises no alarm. Only Prometheus's history shows that nodes were using a registry with another ID.
      - alert: RollcallRegistryLost
        expr: |
          count by (job) (count by (job, registry) (max_over_time(rollcall_info{job="rollcall"}[1d]))) > 1
          and on (job) max_over_time(rollcall_token_verifications_total{job="rollcall"}[1d]) > 0
          and on (job) rollcall_info{job="rollcall"}
          unless on (job) rollcall_revision{job="rollcall"}
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: The gateway has started with a new, empty registry, and refuses all nodes.
          runbook: docs/reference/metrics.md#rollcallregistrylost

  # RollcallAlarm covers every type that the other two alarm rules do not name, including types of later versions.
  # The exception is ca_expired, which RollcallAllCasExpired replaces.
  - name: rollcall-alarms
    rules:
      - alert: RollcallCriticalAlarm
        expr: |
          count by (job, namespace, type) (rollcall_alarm{
            job="rollcall",
            type=~"audit_log|certificate_expired|direct_memory|namespace_damaged|no_namespace_served|open_files|shared_thread|etcd_rolled_back|etcd_space"
          } == 1)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The alarm {{ $labels.type }} ({{ $labels.namespace }}) is active on {{ $value }} gateway(s).
          runbook: docs/reference/metrics.md#rollcallcriticalalarm

      - alert: RollcallAlarm
        expr: |
          count by (job, namespace, type) (rollcall_alarm{
            job="rollcall",
            type!~"audit_log|certificate_expired|direct_memory|namespace_damaged|no_namespace_served|open_files|shared_thread|etcd_rolled_back|etcd_space",
            type!~"expires_soon|api_tokens|node_credentials|ca_expired"
          } == 1)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The alarm {{ $labels.type }} ({{ $labels.namespace }}) is active on {{ $value }} gateway(s).
          runbook: docs/reference/metrics.md#rollcallalarm

      # The gateway raises these alarms relative to each credential's lifetime. A fixed threshold on the expiry metrics
      # would always fire for short-lived credentials.
      - alert: RollcallCredentialsExpiring
        expr: count by (job, namespace, type) (rollcall_alarm{job="rollcall", type=~"expires_soon|api_tokens|node_credentials"} == 1)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Credentials of {{ $labels.namespace }} are overdue for renewal (alarm {{ $labels.type }}).
          runbook: docs/reference/metrics.md#rollcallcredentialsexpiring

      # After a rotation, the old CA expires harmlessly. Only the CA that expires last matters.
      - alert: RollcallAllCasExpired
        expr: min by (job, namespace, setting) (max without (ca) (rollcall_ca_expiry_seconds{job="rollcall"})) <= 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Every CA in {{ $labels.setting }} ({{ $labels.namespace }}) has expired.
          runbook: docs/reference/metrics.md#rollcallallcasexpired

  # The alerts for down and degraded clusters skip muted and throwaway namespaces. A time window that overlaps a mute is ignored too,
  # because it still contains the faults of the planned work. Health and mute are always taken from the same gateway, so
  # a gateway that has missed the end of a mute cannot suppress the alert.
  - name: rollcall-tenants
    rules:
      # A cluster in a restart loop is up for a few seconds at a time. The max_over_time term bridges those moments,
      # which would otherwise reset the three minutes of "for".
      - alert: RollcallClusterDown
        expr: |
          max by (job, namespace) (
            rollcall_health{job="rollcall", health="down"}
              unless ignoring (health) rollcall_health_muted{job="rollcall"} == 1
            or
            max_over_time(rollcall_health{job="rollcall", health="down"}[1m])
              unless ignoring (health) max_over_time(rollcall_health_muted{job="rollcall"}[1m]) == 1
          )
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: The cluster {{ $labels.namespace }} is down. Run "rollcall status {{ $labels.namespace }}".
          runbook: docs/reference/metrics.md#rollcallclusterdown

      # The metric is the age of the oldest fault that is still present, not of the degradation as a whole. A rolling
      # restart of any length therefore raises no alert, as long as each member returns within eight minutes. The
      # gateway reports a restart loop, or a node that is repeatedly unready or suspected, as one continuous fault.
      - alert: RollcallClusterDegraded
        expr: |
          max by (job, namespace) (
            max_over_time(rollcall_health_fault_seconds{job="rollcall"}[2m]) > 300
              unless max_over_time(rollcall_health_muted{job="rollcall"}[2m]) == 1
          )
          unless on (job, namespace) ALERTS{alertname="RollcallClusterDown", alertstate="firing"}
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The cluster {{ $labels.namespace }} is degraded. Run "rollcall status {{ $labels.namespace }}".
          runbook: docs/reference/metrics.md#rollcallclusterdegraded

      # A job that runs again and again starts a new epoch each time, whose terms are no sign of a fault.
      - alert: RollcallFrequentElections
        expr: |
          max by (job, namespace) (
            changes(rollcall_term{job="rollcall"}[15m]) >= 10
              unless changes(rollcall_epoch{job="rollcall"}[15m]) > 0
              unless max_over_time(rollcall_health_muted{job="rollcall"}[15m]) == 1
          )
        labels:
          severity: warning
        annotations:
          summary: The cluster {{ $labels.namespace }} keeps electing leaders. Run "rollcall status {{ $labels.namespace }}".
          runbook: docs/reference/metrics.md#rollcallfrequentelections

      - alert: RollcallClusterStillForming
        expr: max by (job, namespace) (rollcall_health{job="rollcall", health="forming"})
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Nodes of {{ $labels.namespace }} have been joining for an hour.
          runbook: docs/reference/metrics.md#rollcallclusterstillforming

      # The rule ignores the handshake failures that a port scanner causes, such as certificate_missing. It also ignores
      # TOKEN_EXPIRED and CERTIFICATE_REQUIRED. The gateway closes a stream with those reasons when the credentials that
      # opened it expire, even if the node has renewed them in time.
      - alert: RollcallCredentialsRefused
        expr: |
          sum by (job, reason) (
            rate(rollcall_refusals_total{
              job="rollcall", reason=~"TOKEN_.*|CREDENTIAL_REVOKED|KEYS_UNAVAILABLE", reason!="TOKEN_EXPIRED"
            }[5m])
            or
            rate(rollcall_handshake_failures_total{
              job="rollcall", reason=~"certificate_.*|key_.*|namespace_unknown|gateway_untrusted",
              reason!="certificate_missing"
            }[5m])
          ) > 0.1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Callers are refused {{ $value | printf "%.1f" }} times per second with the reason {{ $labels.reason }}.
          runbook: docs/reference/metrics.md#rollcallcredentialsrefused

      - alert: RollcallQuotaReached
        expr: |
          sum by (job, reason) (
            rate(rollcall_refusals_total{
              job="rollcall", reason=~"TOO_MANY_.*|TOO_MUCH_.*|.*_BUFFER_FULL|RATE_EXCEEDED|MEMORY_BUDGET_EXHAUSTED"
            }[5m])
          ) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Calls have been refused with the reason {{ $labels.reason }} for 15 minutes.
          runbook: docs/reference/metrics.md#rollcallquotareached

  - name: rollcall-gateway-cluster
    rules:
      # If a gateway cannot be scraped, its slots are missing from the sum although it may still own them. The rule
      # therefore applies only while all gateways are up.
      - alert: RollcallSlotsWithoutOwner
        expr: 64 - sum by (job) (rollcall_cluster_slots_owned{job="rollcall"}) > 0 unless on (job) up{job="rollcall"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: '{{ $value }} of 64 slots have no owner, so their namespaces cannot write or renew leases.'
          runbook: docs/reference/metrics.md#rollcallslotswithoutowner

      - alert: RollcallFrequentFailovers
        expr: max by (job) (changes(rollcall_cluster_slot_takeovers_total{job="rollcall", cause="failover"}[1h])) >= 3
        labels:
          severity: warning
        annotations:
          summary: A gateway has taken over from a failed gateway {{ $value }} times within an hour.
          runbook: docs/reference/metrics.md#rollcallfrequentfailovers
