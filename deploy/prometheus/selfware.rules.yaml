# Alert rules for selfware. docs/guides/monitoring.md describes them.
# In selfware_problem, severity="act" means critical and severity="watch" means warning.
# last_over_time keeps an alert firing while another node takes over serving /metrics/cluster.
groups:
  - name: selfware
    rules:
      - alert: SelfwareActNow
        expr: >-
          max by (cluster, kind, tree) (
            selfware_problem{severity="act"}
            or (last_over_time(selfware_problem{severity="act"}[2m]) unless on (cluster) selfware_cluster_info)
          ) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: '{{ or $labels.tree "the cluster" }} has a critical problem: {{ $labels.kind }}'
          dashboard: &page '{{ $externalLabels.selfware_dashboard }}/ui/{{ with $labels.tree }}t/{{ . }}{{ end }}'

      # The next two rules work even when the list of problems cannot be scraped.
      - alert: SelfwareUnwatched
        expr: >-
          absent(selfware_cluster_info)
          or (group by (cluster) (up{instance="(cluster)"}) unless on (cluster) selfware_cluster_info)
        for: 5m
        labels: {severity: page, reason: no_metrics}
        annotations:
          summary: the cluster metrics cannot be scraped
      - alert: SelfwareUnwatched
        expr: max by (cluster) (selfware_leader_known) == 0
        for: 1m
        labels: {severity: page, reason: no_leader}
        annotations:
          summary: the cluster has no leader
          dashboard: *page

      - alert: SelfwareWatch
        expr: max by (cluster, kind, tree) (last_over_time(selfware_problem{severity="watch"}[2m])) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: '{{ or $labels.tree "the cluster" }} has a warning: {{ $labels.kind }}'
          dashboard: *page

  # The list of problems also covers these conditions. Keep the rules if you want to set your own thresholds.
  - name: selfware-thresholds
    rules:
      - alert: SelfwareBudgetBurns
        expr: sum by (cluster, tree) (increase(selfware_escalations_total[30m])) >= 3
        labels: {severity: ticket}
        annotations:
          summary: 'supervisors of {{ $labels.tree }} keep giving up'
          dashboard: *page

      # The 10-minute condition resolves the alert soon after the last failure. Each 100 names in named pools
      # allow one more failure, because a large pool always has a few.
      - alert: SelfwareFlaps
        expr: >-
          sum by (cluster, tree) (increase(selfware_restarts_total{cause=~"crash|oom|probe|liveness"}[1h])) > 12
          and round(sum by (cluster, tree) (increase(selfware_restarts_total{cause=~"crash|oom|probe|liveness"}[10m]))) > 1
          unless sum by (cluster, tree) (increase(selfware_restarts_total{cause=~"crash|oom|probe|liveness"}[1h]))
          <= 12 + sum by (cluster, tree) (max by (cluster, tree, path) (last_over_time(selfware_pool_names[2m]))) / 100
        labels: {severity: ticket}
        annotations:
          summary: 'children of {{ $labels.tree }} keep failing'
          dashboard: *page

      # Raise the hour for jobs whose runs take longer than that.
      - alert: SelfwareJobOverdue
        expr: >-
          max by (cluster, tree, path) (
            selfware_job_last_due_timestamp_seconds > selfware_job_last_success_timestamp_seconds
            and time() - selfware_job_last_success_timestamp_seconds > 3600
          )
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: '{{ $labels.path }} was due over an hour ago, and has not succeeded since'
          dashboard: *page

      - alert: SelfwareNoMargin
        expr: max by (cluster) (selfware_quorum_margin == 0 and selfware_voters > 1)
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: the cluster will lose its quorum if one more voter fails
          dashboard: *page

      - alert: SelfwareDiskSlow
        expr: histogram_quantile(0.99, sum by (cluster, instance, le) (rate(selfware_disk_write_seconds_bucket[5m]))) > 0.05
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: 'writes to the raft log of {{ $labels.instance }} take more than 50 ms'
          dashboard: '{{ $externalLabels.selfware_dashboard }}/ui/n/{{ $labels.instance }}'

      - alert: SelfwareSiteErrors
        expr: >-
          sum by (cluster, tree, url) (
            rate(selfware_http_failed_requests_total[5m])
            or ignoring (code) rate(selfware_http_requests_total{code="5xx"}[5m])
          )
          / sum by (cluster, tree, url) (rate(selfware_http_requests_total[5m])) > 0.05
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: 'more than 5 % of the answers of {{ $labels.url }} are errors'
          dashboard: *page

      # Lower the 14 days if your CA issues certificates for less than 45 days.
      - alert: SelfwareCertificateExpires
        expr: min by (cluster, tree, host) (selfware_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: 'the certificate of {{ $labels.host }} is missing, or expires within 14 days'
          dashboard: *page
