# Scrapes one selfware cluster. docs/guides/monitoring.md explains how to create the token and the CA file.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
  external_labels:
    selfware_dashboard: https://10.0.0.1:7402 # base URL of the dashboard links in alerts

rule_files:
  - selfware.rules.yaml

scrape_configs:
  - job_name: selfware
    scheme: https
    authorization: &token {credentials_file: selfware.token}
    tls_config: &ca {ca_file: selfware-ca.pem}
    # List two nodes. Prometheus remembers the targets from a node that is down, but only until Prometheus restarts.
    http_sd_configs:
      - {url: "https://10.0.0.1:7402/v1/scrape", refresh_interval: 15s, authorization: *token, tls_config: *ca}
      - {url: "https://10.0.0.2:7402/v1/scrape", refresh_interval: 15s, authorization: *token, tls_config: *ca}
    metric_relabel_configs:
      - {action: labeldrop, regex: exported_cluster} # duplicates the cluster label of the target
