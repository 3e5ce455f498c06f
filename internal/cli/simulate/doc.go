// Package simulate shows what a tree would do, before it runs anywhere. It runs the real
// decision code in virtual time, without raft, network or processes.
//
//   - [Explain] shows what happens to a child that crashes immediately each time it starts:
//     when it restarts, when it moves, which supervisor gives up, and what follows up to the
//     root.
//   - [Run] carries out a plan of faults on a number of nodes. It reports which children restart, move
//     or fail, how long each child was down, and how long the clients of its ports waited. A plan can
//     also apply new versions of the trees, which are rolled out as their file says. [Draw] makes a
//     random plan.
//
// # What is real
//
// The decisions are made by the same code as in a cluster. [Explain] uses core.Tree.Step. [Run]
// uses the whole replicated state (fsm.Machine, which applies encoded entries), decide.Decider for the
// leader's own decisions, and tree.LocalBudget for the restarts of a node without a leader. This package
// simulates only the surroundings: power, connections, sessions, elections, leases and processes. Their
// delays come from decide.TimesOf and decide.DelaysOf. They are either the worst delays that the profile
// is meant for, or the typical delays of a quiet network.
//
// # What differs from a cluster
//
//   - A program stops at once, and starts within its min_uptime. A health check succeeds at once. In a
//     cluster, the time that the real program needs adds to every downtime.
//   - The voters never change: they are the first 1, 3 or 5 nodes. In a cluster a lost voter is
//     replaced.
//   - Trees that are only named in after or uses, and not part of the simulation, count as up
//     all the time.
//   - A named pool has the names example-1, example-2 and so on: one for each node, up to its max. In
//     [Explain] it has one name.
//   - The program of every job takes the same time, and succeeds unless a fault hits it.
//   - Clients only connect: open connections and the limits of a relay are not simulated. A program
//     listens as soon as it runs, and every node follows the routes of all ports.
//   - Every node has enough CPU, memory and disk space, and has all shipped files.
//   - Every move of volumes copies for 3 s while the worker runs, and for 0.5 s after it has stopped.
//   - [Explain] uses the exact back-offs of the policy. Run shortens each by up to a tenth, as
//     a cluster does.
//   - If a child crashes during a pause, restarts are reserved for its node. A cluster releases them
//     when the node answers the next ping. That release is not simulated.
//   - If a leader ends while an entry is being committed, the entry is lost. In a cluster it
//     may survive.
//
// # Guarantees
//
// The same Config gives the same Report, byte for byte. The gaps of a child add up to its downtime: the
// time after its first start in which none of its processes ran, and no stand-in for it. An extra instance
// has no gaps, because it is meant to go away.
//
// Errors say what to do instead. There are errors for a path that does not exist, for too many children
// to explain at once, and for a plan that continues after the end of the simulation. A child is reported
// as never giving up once its restart window, and the windows of all supervisors above it, return to an
// earlier state.
//
// The tests compare the printed output with golden files (package show), and check these properties of
// random trees and plans. Every schedule ends, and uses exactly the restart limits in the file. The gaps
// and runs of a child cover its whole time. No exclusive child runs twice at the same time. A plan that
// was written and read again gives the same report. With the worst delays, no gap is longer than
// decide.GapsOf allows, except as decide.BrakeNote says. TestPairs uses the simulation to check that planned
// operations cause no outage (P24), and that the list of problems is true (P25).
package simulate
