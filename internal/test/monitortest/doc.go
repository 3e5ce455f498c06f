// Package monitortest tests real nodes with Debian's Prometheus and Alertmanager, and the files in deploy/ that
// are for them. `make test-monitoring` runs it; otherwise it is skipped.
package monitortest
