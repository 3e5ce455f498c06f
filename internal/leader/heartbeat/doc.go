// Package heartbeat makes the leader request a URL every minute, so that an outside service notices when the cluster is gone.
//
// A majority of the voters confirms the leader before each request, so a cluster without a quorum sends nothing. A failed
// request is not repeated before the next minute. Results are kept only in the leader's memory.
package heartbeat
