// Package mux carries all traffic between the nodes of a cluster over one TCP port: raft,
// sessions, forwarded HTTP requests and join requests.
//
// It checks who is at the other end of a connection, and for which purpose. Only then does it pass the
// connection to the listener of that purpose. Until then not one byte reaches anything else.
//
// # Handshake
//
// After one round trip inside TLS 1.3 the dialer may send:
//
//	dialer -> hello: "selfware/2\n", purpose, cluster id, node id, nonce, start
//	mux    -> reply: "selfware/2\n", accepted, node id, nonce, start, MAC
//	                 or refused, reason, detail
//	dialer -> MAC
//
// Both sides show a certificate for their node key, and TLS proves that they have that key. Each judges
// the other in this order (TLS.SetKeys, TLS.SetKnown):
//
//  1. The state knows this public key for this node id, and the node has not left: accepted.
//  2. The state knows another key for it, or that it has left: refused.
//  3. The state does not know the id, since a replica may be behind: accepted if the cluster's CA has
//     signed the certificate for it.
//  4. Else the MAC decides: the other side has the cluster's token. That is good for joining, and no more.
//
// So a new token locks nobody out, and a node is removed by one entry in the log. Nobody looks at a clock.
//
// A worker node (keys.IsWorker) is at neither end of raft, forwards no request, and answers no session.
//
// # Clusters without keys
//
// As long as a node has no certificate of a CA, the MACs alone decide, for all purposes. Both are
// HMAC-SHA256 with the cluster key, which the token holds, over the whole transcript: both nonces, both
// ids, the cluster, the purpose, and key material of that very TLS connection (channel binding, RFC 9266).
// Each side has a different label, so a MAC can be neither replayed nor reflected. The key is never sent.
//
// A node that cannot encrypt, of release 042555e, hangs up when it is asked to. Then the dialer speaks
// in clear, with a mark in its nonce that it could encrypt. A mux that can, too, refuses that mark:
// whoever suppresses TLS gets no connection instead. With keys there is no clear text at all, and
// such a release is told that the version differs.
//
// # Guarantees
//
//   - A connection from Accept is for the purpose of that listener, and from the node that Peer returns. Key
//     is its public key; ByToken tells that nothing but the token vouches for it.
//   - A connection from DialNode ends at that node and no other, even if addresses have moved.
//   - After CloseNode no connection with a node is left that was opened before the state removed it.
//   - A peer that is not authenticated costs at most one goroutine, some 100 KiB, and the processor
//     time of one TLS handshake, for at most HandshakeTimeout.
//   - Deadlines set for the handshake are cleared before the connection is passed on, and no
//     byte after the handshake is consumed.
//   - Both sides say which start of their process this is, and how much their disk held
//     (Start). If one of them is known to have started again since, or to have had more on its
//     disk, the connection is refused, and no byte of raft's passes in either direction.
//
// # Limits
//
// Without keys, any holder of the token can claim any node id. Without TLS, nothing protects against
// somebody who reads or changes packets after the handshake.
//
// # Faults
//
//   - Wrong token: the dialer sees that the MAC is wrong: ErrWrongKey.
//   - Another node answers, or one with another key than it should have: ErrWrongNode.
//   - This node has left, or has another key than the cluster knows: ErrRefused. One that has left can still
//     open a session, in which the leader tells it so.
//   - Wrong cluster, other version, purpose not served: the mux says so, and the dialer gets
//     ErrWrongCluster, ErrVersion or ErrNoService.
//   - Another program on the port: ErrNotSelfware with the beginning of its answer.
//   - Nobody on the port: the error of the dial, so errors.Is(err, syscall.ECONNREFUSED) holds.
//   - Many silent or slow strangers (slow loris): beyond MaxPending handshakes, who has kept this side
//     waiting longest gives way, but nobody who has had no time to speak: a crowd of nodes that come at
//     once do not throw each other out. Those that this side computes for are not closed; they take turns,
//     one for each processor.
//   - A listener on which nobody calls Accept: connections beyond Backlog are closed.
//   - No file descriptors left: Run waits up to a second between attempts.
package mux
