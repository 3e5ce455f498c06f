// Package relay carries connections from the addresses of ports to the programs behind them.
//
//	client ─▶ 127.0.0.1:6379  relay ═══ tunnel ═══▶ gate of the other relay ─▶ 127.0.0.1:20113  program
//
// Each node has one relay, a process of its own. Its agent tells it the addresses, their routes, and which
// programs run here (Update; package control). The gate is the relay's side in front of these programs. It alone
// decides whether a connection enters; a route is a hint. A tunnel is a TLS connection between two relays. Clients
// share it, so none needs a handshake. Each has a channel with a window of its own, as in SSH or HTTP/2.
//
// The relay reaches the world through Config alone. Package system is the real one.
//
// # Guarantees
//
//   - No byte of a client is read before a gate has connected to the program, so trying again is safe.
//   - A connection that finds no program waits, until its port's hold is over. Then it is reset. What has
//     not ended in order never looks as if it had. Those that have waited go on in the order in which they came.
//   - Once a run is reported as drained, no connection enters it, and those that did have had a moment to be served (P18).
//   - Bytes pass to and from an exclusive run only under the lease of its node. No client of this relay hears
//     such a run after one has heard a later run (P19; package route).
//   - Either direction of a connection may end first. No connection of TCP ends for being idle.
//
// # Faults and their outcome
//
//   - The agent ends: the relay goes on with what it was told last, and tells that to the next agent.
//   - The relay is killed: its connections are reset, and the agent starts another.
//   - Another node is silent: its instances are tried last. Once it is declared lost, connections to it are reset.
//   - Another program has an address: that is reported, and tried again every second.
package relay
