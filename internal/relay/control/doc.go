// Package control is the agent's side of the relay. It chooses the ports on which programs listen, runs
// a relay while the cluster has addresses, and passes it the updates from the leader and the agent.
// It also decides which ports the machine closes to others (filter.go).
// Without addresses it uses no process, socket or timer.
//
// # Faults and their outcome
//
//   - The agent exits: the next agent learns from the keeper where programs listen, and from the relay
//     what the leader sent last.
//   - The relay exits: another relay is started at once, and receives the whole state.
//   - The relay hangs: starts and stops wait for it briefly, and then continue. After maxMissedChecks it
//     is killed.
//   - The binary is upgraded: a new relay gets the sockets of the old relay, which serves its
//     connections until they end.
package control
