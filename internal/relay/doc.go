// Package relay carries connections from the addresses of ports to the programs behind them.
//
//	client ─▶ 127.0.0.1:6379  relay ═══ tunnel ═══▶ gate of the other relay ─▶ 127.0.0.1:20113  program
//
// Each node has one relay, which is a separate process. The node's agent sends it the addresses, their
// routes, and the programs that run on the node (see Update and package control). The gate is the part
// of the relay in front of these programs. Only the gate decides whether a connection reaches a program;
// a route is a hint, and is not stored in the raft log. A tunnel is a TLS connection between two relays.
// Clients share it, so no client needs its own handshake. Each client has a channel with its own window,
// as in SSH or HTTP/2.
//
// Requests for URLs go through package internal/relay/proxy, which is a client of the gates like any other.
//
// The relay reaches the outside only through Config. Package system implements that for Linux.
//
// # Guarantees
//
//   - No byte of a client is read before a gate has connected to the program, so trying again is safe.
//   - A connection that finds no program waits for its port's hold time, and is then reset. A connection
//     that did not end cleanly never looks as if it had. Waiting connections continue in the order in
//     which they arrived.
//   - Once a run is reported as drained, it gets no new connections, and its existing connections have
//     had a moment to be served (P18). Those that are in use have had up to the drain time of their port.
//   - Bytes pass to and from an exclusive run only while its node holds the lease. Once any client of
//     this relay has received data from a later run, no client receives data from the earlier run (P19;
//     package route).
//   - Either direction of a connection may end first. No TCP connection is closed for being idle.
//
// # Faults and their outcome
//
//   - The agent exits: the relay continues with the state that it received last, and sends that state to
//     the next agent.
//   - The relay is killed: its connections are reset, and the agent starts another relay.
//   - Another node does not answer this relay's ping: its instances get no new clients, and the proxy
//     repeats its GETs elsewhere. Open connections are reset only once the node is declared lost (P18).
//   - Another program uses an address: the relay reports that, and tries again every second.
package relay
