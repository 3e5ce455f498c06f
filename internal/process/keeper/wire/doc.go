// Package wire has the messages between a keeper and its agent. They go over a socket pair, with
// file descriptors.
//
// # Guarantees
//
//   - Send never waits for the peer. What the socket does not take at once is queued, up to
//     MaxQueue bytes. Beyond that the connection is closed.
//   - A message arrives as a whole, with its descriptors, or not at all.
//   - All lengths are limited. A peer that sends more loses the connection.
//
// Both ends run the same binary, because a keeper starts agents from its own executable. So this
// protocol needs no versions. The state that one binary passes to another in an upgrade is defined in
// package keeper.
//
// # Faults and their outcome
//
//   - The peer ends: Recv returns an error, and Send drops its messages.
//   - The peer hangs: Send queues.
//   - The receiver has no descriptors left: the message arrives with fewer of them, and with Short.
//
// # How it is tested
//
// Messages with all fields are sent and compared, also with a peer that hangs. Malformed and oversized
// messages must be refused.
package wire
