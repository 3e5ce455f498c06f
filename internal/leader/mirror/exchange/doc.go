// Package exchange carries the requests of nodes with mirrored volumes to the leader, and answers them while its own node
// leads. Only nodes that can keep mirrors send requests. They use the cluster port, beside their sessions.
//
// # Guarantees
//
//   - A plan was current at some moment after its request was sent, and includes the request's change.
//   - A node can propose changes only in its own name, and only those of a home or a standby.
//
// # Faults
//
//   - The leader changes or hangs: the request fails as soon as the node knows another leader. Its change may still be
//     committed, which the record's Version makes harmless.
package exchange
