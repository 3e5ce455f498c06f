// Package metrics defines all metrics, and writes them in the text formats of Prometheus and
// OpenMetrics. Alerts depend on the names and labels, so these never change. To keep the number of
// series bounded, no label has values that never repeat, such as a pid or an epoch.
package metrics
