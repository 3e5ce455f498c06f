// Package issuer gets and renews the certificates of the cluster's hosts, from an ACME server or from the private CA. It runs
// on every node, and acts only while its node leads. All its results are in the replicated state (fsm.Sites).
//
// The challenges need no state: the answer to an HTTP-01 challenge is its token and the thumbprint of the account, so every
// node can compute it (package proxy).
//
// # Guarantees
//
//   - The time of the next attempt is committed before an order begins, so elections cannot multiply orders (P32).
//   - Visitors start at most one order for a host in 15 minutes, and 20 in the cluster in an hour. These times are committed
//     first too.
//   - A certificate is replaced only by a newer one. While orders fail, the previous certificate is served, also if it
//     came from a secret or from another CA.
//   - After the cluster's keys have been replaced, so are the account, the private CA and all certificates, because
//     whoever had the old keys could decrypt them.
//
// # Faults and their outcome
//
//   - The CA is down, or cannot validate a host: the error is stored, and the order is repeated after 1, 5 and 15 minutes,
//     then hourly, and daily after a week.
//   - The leader dies during an order: the next leader orders again after the same delay.
//   - The keys are locked: nothing is ordered until they are unlocked.
package issuer
