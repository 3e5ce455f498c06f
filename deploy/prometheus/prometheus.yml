# Scrapes one selfware cluster. docs/guides/monitoring.md says how to make the token and the CA file.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
  external_labels:
    selfware_dashboard: https://10.0.0.1:7402 # alerts link to it

rule_files:
  - selfware.rules.yaml

scrape_configs:
  - job_name: selfware
    scheme: https
    authorization: &token {credentials_file: selfware.token}
    tls_config: &ca {ca_file: selfware-ca.pem}
    # Two nodes: Prometheus keeps the list of one that fails, but not over its own restart.
    http_sd_configs:
      - {url: "https://10.0.0.1:7402/v1/scrape", refresh_interval: 15s, authorization: *token, tls_config: *ca}
      - {url: "https://10.0.0.2:7402/v1/scrape", refresh_interval: 15s, authorization: *token, tls_config: *ca}
    metric_relabel_configs:
      - {action: labeldrop, regex: exported_cluster} # the target has the same label
