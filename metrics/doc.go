// Package metrics has the names of all metrics, and writes them in the text formats of Prometheus and
// OpenMetrics. Alerts depend on names and labels, so these never change. No label has a value that does
// not repeat, such as a pid or an epoch.
package metrics
