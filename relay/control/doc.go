// Package control is the agent's side of the relay. It chooses the ports on which programs listen, runs a relay
// while the cluster has addresses, and passes on what the leader and the agent say. Without addresses it has no
// process, socket or timer.
//
// # Faults and their outcome
//
//   - The agent ends: the next one learns from the keeper where programs listen, and from the relay what the
//     leader said last.
//   - The relay ends: another is started at once, and told everything.
//   - The relay hangs: starts and stops wait for it a short while, and then go on. After maxSilent it is killed.
//   - The binary is upgraded: a new relay gets the sockets of the old one, which serves its connections to their end.
package control
