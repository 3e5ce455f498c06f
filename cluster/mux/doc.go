// Package mux carries all traffic between the nodes of a cluster over one TCP port: raft,
// sessions, forwarded HTTP requests and join requests.
//
// It checks who is at the other end of a connection, and for which purpose. Only then does it pass the
// connection to the listener of that purpose. No other code sees a byte before that.
//
// # Handshake
//
// The handshake runs inside TLS 1.3. After one round trip, the dialer may send its own data:
//
//	dialer -> hello: "selfware/2\n", purpose, cluster id, node id, nonce, start
//	mux    -> reply: "selfware/2\n", accepted, node id, nonce, start, MAC
//	                 or refused, reason, detail
//	dialer -> MAC
//
// Both sides present a certificate for their node key, and TLS proves that they have that key. Each side
// checks the other in this order (TLS.SetKeys, TLS.SetKnown):
//
//  1. The state has this public key for this node id, and the node has not left: accepted.
//  2. The state has another key for the id, or says that the node has left: refused.
//  3. The state does not have the id, since a replica may be behind: accepted if the cluster's CA has
//     signed the certificate for that id.
//  4. Otherwise the MAC decides. It proves that the other side has the cluster's token, which is enough
//     only for joining.
//
// So a new token locks nobody out, and one entry in the log removes a node. No check depends on a clock.
//
// A worker node (keys.IsWorker) cannot be at either end of a raft connection, forward a request, or
// answer a session.
//
// # Clusters without keys
//
// As long as a node has no CA certificate, the MACs alone decide, for all purposes. Both MACs are
// HMAC-SHA256 with the cluster key from the token. They cover the whole transcript: both nonces, both
// ids, the cluster, the purpose, and key material of this TLS connection (channel binding, RFC 9266).
// Each side has a different label, so a MAC can be neither replayed nor reflected. The key is never
// sent.
//
// A node always uses TLS. Only simulations and tests leave it out, and a side with TLS never accepts a side without it.
//
// # Guarantees
//
//   - A connection from Accept is for the purpose of that listener, and from the node that Peer returns.
//     Key returns that node's public key. ByToken reports whether only the token authenticated it.
//   - A connection from DialNode ends at that node and no other, even if addresses have moved.
//   - After CloseNode, no connection with the node is left that was opened before the state removed the
//     node.
//   - A peer that is not authenticated costs at most one goroutine, some 100 KiB, and the processor time
//     of one TLS handshake, for at most HandshakeTimeout.
//   - Deadlines set for the handshake are cleared before the connection is passed on, and no byte after
//     the handshake is consumed.
//   - Both sides send which start of their process this is, and how much their disk held (Start). If one
//     side is known to have started again since, or to have had more on its disk, the connection is
//     refused, and no raft data passes in either direction.
//
// # Limits
//
// Without keys, any holder of the token can claim any node id. Without TLS, nothing protects against
// somebody who reads or changes packets after the handshake.
//
// # Faults
//
//   - Wrong token: the dialer sees that the MAC is wrong: ErrWrongKey.
//   - Another node answers, or a node with the wrong key: ErrWrongNode.
//   - This node has left, or its key is not the one that the cluster has: ErrRefused. A node that has
//     left can still open a session, in which the leader notifies it that it has left.
//   - Wrong cluster, other version, purpose not served: the mux sends the reason, and the dialer gets
//     ErrWrongCluster, ErrVersion or ErrNoService.
//   - Another program on the port: ErrNotSelfware with the beginning of its answer.
//   - Nobody on the port: the error of the dial, so errors.Is(err, syscall.ECONNREFUSED) holds.
//   - Many idle or slow unauthenticated clients (slow loris): beyond MaxPending handshakes, the most
//     overdue handshake is closed. A client that has not had time to send yet is not closed, so many
//     nodes that connect at once do not evict each other. A handshake that waits for this side's
//     computation is not closed either; these take turns, one for each processor.
//   - A listener on which nobody calls Accept: connections beyond Backlog are closed.
//   - No file descriptors left: Run waits up to a second between attempts.
package mux
