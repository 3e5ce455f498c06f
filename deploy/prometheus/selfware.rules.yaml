# last_over_time bridges the gap while another node takes over the page of the cluster.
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
          summary: '{{ or $labels.tree "the cluster" }} has a problem that nothing will mend: {{ $labels.kind }}'
          dashboard: &page '{{ $externalLabels.selfware_dashboard }}/ui/{{ with $labels.tree }}t/{{ . }}{{ end }}'

      # These two do not rest on the list of problems.
      - alert: SelfwareUnwatched
        expr: >-
          absent(selfware_cluster_info)
          or (group by (cluster) (up{instance="(cluster)"}) unless on (cluster) selfware_cluster_info)
        for: 5m
        labels: {severity: page, reason: no_metrics}
        annotations:
          summary: the page of the cluster cannot be scraped
      - alert: SelfwareUnwatched
        expr: max by (cluster) (selfware_leader_known) == 0
        for: 1m
        labels: {severity: page, reason: no_leader}
        annotations:
          summary: no node knows a leader
          dashboard: *page

      - alert: SelfwareWatch
        expr: max by (cluster, kind, tree) (last_over_time(selfware_problem{severity="watch"}[2m])) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: '{{ or $labels.tree "the cluster" }} has a problem to watch: {{ $labels.kind }}'
          dashboard: *page

  # The list has all of these too. Keep them if you want thresholds of your own.
  - name: selfware-thresholds
    rules:
      - alert: SelfwareBudgetBurns
        expr: sum by (cluster, tree) (increase(selfware_escalations_total[30m])) >= 3
        labels: {severity: ticket}
        annotations:
          summary: 'supervisors of {{ $labels.tree }} give up again and again'
          dashboard: *page

      # The short range ends the alert soon after the last failure.
      - alert: SelfwareFlaps
        expr: >-
          sum by (cluster, tree) (increase(selfware_restarts_total{cause=~"crash|oom|probe|liveness"}[1h])) > 12
          and round(sum by (cluster, tree) (increase(selfware_restarts_total{cause=~"crash|oom|probe|liveness"}[10m]))) > 1
        labels: {severity: ticket}
        annotations:
          summary: 'children of {{ $labels.tree }} fail again and again'
          dashboard: *page

      - alert: SelfwareNoMargin
        expr: max by (cluster) (selfware_quorum_margin == 0 and selfware_voters > 1)
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: one more lost voter stops all decisions
          dashboard: *page

      - alert: SelfwareDiskSlow
        expr: histogram_quantile(0.99, sum by (cluster, instance, le) (rate(selfware_disk_write_seconds_bucket[5m]))) > 0.05
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: 'writes to the raft log of {{ $labels.instance }} take more than 50 ms'
          dashboard: '{{ $externalLabels.selfware_dashboard }}/ui/n/{{ $labels.instance }}'
