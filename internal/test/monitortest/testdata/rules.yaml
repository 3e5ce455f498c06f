rule_files: [../../../../deploy/prometheus/selfware.rules.yaml]
evaluation_interval: 1m
tests:
  - name: problems, and a missed scrape in the fourth minute
    interval: 1m
    external_labels: {selfware_dashboard: "https://n1"}
    input_series:
      - {series: 'selfware_cluster_info{cluster="c"}', values: 1 1 1 stale 1x20}
      - {series: 'selfware_problem{cluster="c",severity="act",kind="tree_failed",tree="pay"}', values: 1 1 1 stale 1 stale}
      - {series: 'selfware_problem{cluster="c",severity="watch",kind="node_lost"}', values: 1 1 1 stale 1x20}
      - {series: 'selfware_problem{cluster="c",severity="note",kind="updating",tree="shop"}', values: 1x20}
    alert_rule_test:
      - {alertname: SelfwareActNow, eval_time: 0m}
      - alertname: SelfwareActNow
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: page, cluster: c, kind: tree_failed, tree: pay}
            exp_annotations: {summary: "pay has a critical problem: tree_failed", dashboard: "https://n1/ui/t/pay"}
      - {alertname: SelfwareActNow, eval_time: 5m}
      - {alertname: SelfwareUnwatched, eval_time: 10m}
      - {alertname: SelfwareWatch, eval_time: 14m}
      - alertname: SelfwareWatch
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: ticket, cluster: c, kind: node_lost}
            exp_annotations: {summary: "the cluster has a warning: node_lost", dashboard: "https://n1/ui/"}

  - name: nothing is scraped
    interval: 1m
    alert_rule_test:
      - {alertname: SelfwareUnwatched, eval_time: 4m}
      - alertname: SelfwareUnwatched
        eval_time: 5m
        exp_alerts:
          - {exp_labels: {severity: page, reason: no_metrics}, exp_annotations: {summary: the cluster metrics cannot be scraped}}

  - name: one cluster has no leader, another does not answer
    interval: 1m
    input_series:
      - {series: 'selfware_cluster_info{cluster="c"}', values: 1x9}
      - {series: 'selfware_leader_known{cluster="c",instance="n1"}', values: 0x9}
      - {series: 'selfware_leader_known{cluster="c",instance="n2"}', values: 1 1 1 0x6}
      - {series: 'up{cluster="d",instance="(cluster)"}', values: 0x9}
    alert_rule_test:
      - {alertname: SelfwareUnwatched, eval_time: 3m}
      - alertname: SelfwareUnwatched
        eval_time: 5m
        exp_alerts:
          - {exp_labels: {severity: page, reason: no_leader, cluster: c}, exp_annotations: {summary: the cluster has no leader, dashboard: /ui/}}
          - {exp_labels: {severity: page, reason: no_metrics, cluster: d}, exp_annotations: {summary: the cluster metrics cannot be scraped}}

  - name: thresholds
    interval: 1m
    input_series:
      - {series: 'selfware_escalations_total{tree="pay"}', values: 0 1 2 3x40}
      - {series: 'selfware_escalations_total{tree="shop"}', values: 0 1 2x40}
      - {series: 'selfware_restarts_total{tree="pay",cause="oom"}', values: 0+1x20 20x20}
      - {series: 'selfware_pool_names{tree="pay",path="pay/banks"}', values: 100x40}
      - {series: 'selfware_restarts_total{tree="saas",cause="crash"}', values: 0+1x40}
      - {series: 'selfware_pool_names{tree="saas",path="saas/tenants"}', values: 10000x40}
      - {series: 'selfware_restarts_total{tree="shop",cause="update"}', values: 0+5x40}
      - {series: 'selfware_quorum_margin{cluster="three"}', values: 0x20}
      - {series: 'selfware_voters{cluster="three"}', values: 3x20}
      - {series: 'selfware_quorum_margin{cluster="one"}', values: 0x20}
      - {series: 'selfware_voters{cluster="one"}', values: 1x20}
      - {series: 'selfware_disk_write_seconds_bucket{instance="n1",le="0.05"}', values: 0+95x20 2000+100x20}
      - {series: 'selfware_disk_write_seconds_bucket{instance="n1",le="0.1"}', values: 0+100x41}
      - {series: 'selfware_disk_write_seconds_bucket{instance="n1",le="+Inf"}', values: 0+100x41}
    alert_rule_test:
      - alertname: SelfwareBudgetBurns
        eval_time: 20m
        exp_alerts:
          - {exp_labels: {severity: ticket, tree: pay}, exp_annotations: {summary: supervisors of pay keep giving up, dashboard: /ui/t/pay}}
      - alertname: SelfwareFlaps
        eval_time: 20m
        exp_alerts:
          - {exp_labels: {severity: ticket, tree: pay}, exp_annotations: {summary: children of pay keep failing, dashboard: /ui/t/pay}}
      - alertname: SelfwareNoMargin
        eval_time: 20m
        exp_alerts:
          - {exp_labels: {severity: ticket, cluster: three}, exp_annotations: {summary: the cluster will lose its quorum if one more voter fails, dashboard: /ui/}}
      - alertname: SelfwareDiskSlow
        eval_time: 20m
        exp_alerts:
          - {exp_labels: {severity: ticket, instance: n1}, exp_annotations: {summary: writes to the raft log of n1 take more than 50 ms, dashboard: /ui/n/n1}}
      - {alertname: SelfwareBudgetBurns, eval_time: 35m}
      - {alertname: SelfwareFlaps, eval_time: 35m}
      - {alertname: SelfwareDiskSlow, eval_time: 35m}

  - name: one job has not succeeded since it was due, and another has
    interval: 1m
    input_series:
      - {series: 'selfware_job_last_due_timestamp_seconds{tree="ops",path="ops/backup"}', values: 600x200}
      - {series: 'selfware_job_last_success_timestamp_seconds{tree="ops",path="ops/backup"}', values: 0x200}
      - {series: 'selfware_job_last_due_timestamp_seconds{tree="ops",path="ops/report"}', values: 600x200}
      - {series: 'selfware_job_last_success_timestamp_seconds{tree="ops",path="ops/report"}', values: 660x200}
    alert_rule_test:
      - {alertname: SelfwareJobOverdue, eval_time: 60m}
      - alertname: SelfwareJobOverdue
        eval_time: 150m
        exp_alerts:
          - exp_labels: {severity: ticket, tree: ops, path: ops/backup}
            exp_annotations: {summary: "ops/backup was due over an hour ago, and has not succeeded since", dashboard: /ui/t/ops}

  - name: one site has errors and an old certificate, and another is fine
    interval: 1m
    input_series:
      - {series: 'selfware_http_requests_total{tree="shop",url="shop.test",code="2xx"}', values: 0+90x80}
      - {series: 'selfware_http_requests_total{tree="shop",url="shop.test",code="5xx"}', values: 0+10x80}
      - {series: 'selfware_http_requests_total{tree="blog",url="blog.test",code="2xx"}', values: 0+99x80}
      - {series: 'selfware_http_requests_total{tree="blog",url="blog.test",code="5xx"}', values: 0+1x80}
      - {series: 'selfware_certificate_expiry_timestamp_seconds{tree="shop",host="shop.test"}', values: 864000x80}
      - {series: 'selfware_certificate_expiry_timestamp_seconds{tree="blog",host="blog.test"}', values: 2592000x80}
    alert_rule_test:
      - alertname: SelfwareSiteErrors
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: ticket, tree: shop, url: shop.test}
            exp_annotations: {summary: more than 5 % of the answers of shop.test are errors, dashboard: /ui/t/shop}
      - alertname: SelfwareCertificateExpires
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: ticket, tree: shop, host: shop.test}
            exp_annotations: {summary: "the certificate of shop.test is missing, or expires within 14 days", dashboard: /ui/t/shop}
