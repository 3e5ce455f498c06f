// Package simtest runs whole clusters in testing/synctest bubbles: real raft,
// real memberlist, the real leader, agents and core, on a simulated network,
// simulated disks, clocks and keepers. It holds tests only.
//
// # What it decides
//
// Whether the promises of the cluster hold under faults. Named scenarios show one fault
// each, with a time limit in simulated time, or one feature while machines and leaders
// are lost. TestSim draws a Plan per seed (1 to 7 nodes, profile, trees with exclusive
// children, faults, requests of a user) and runs it in two phases: safety, while the
// faults last, and liveness, after all is healed. TestDays does so with quiet hours
// between the faults. TestPorts adds real relays, two children with ports and clients on
// every machine, and ends with planned changes. P24 and P25 need far more runs than whole
// clusters allow, so TestPairs in package simulate checks them. TestMirrors adds real stores
// and mirrored volumes on a modelled DRBD (package drbdmodel), whose links and disks fail too.
// TestSuspicions has the default profile, worker nodes, and children with and without
// stand-ins. Its machines fall silent for 1 to 25 s, first among other faults, and then one at a
// time while an operator updates, drains and scales. TestSleepers has the default profile too, and
// children with idle whose clients come about as often as they fall asleep.
//
// # Faults
//
//   - Network (simnet): latency, loss, packets twice and late, session messages said
//     again at once or later; cuts of one link, one way, halves, majority, alone, ring,
//     bridge, flapping; cuts of raft, sessions or gossip only; resets, half-open streams.
//   - Disk (raftstore.Mem): writes that a crash interrupts are lost, or torn; it stalls,
//     fails, is full, slow, or wiped (the machine comes back as a new node); or an older
//     image of it is put back. A node that is refused for that gets an empty disk from an
//     operator who reads its log. Wiped and put back are disks of a minority: the cluster
//     is whole before, and a majority of the voters knows of what an image lacks.
//   - Clock: each machine's own, up to 5 % apart in rate, reset by a power cut.
//   - Processes (simproc): the agent alone dies or stands still, and its keeper and
//     children go on; the keeper dies, and all with it; the machine stops, loses its
//     power, or freezes as a whole; a node is paused between its election and its first
//     entry (raft#695). All machines stop one after another. Some programs are on one or two nodes only.
//   - Relays (simrelay): killed; their traffic alone is cut.
//   - Memory: what a replica holds is changed under it (in scenes only).
//   - Identity (in scenes only, besides new addresses): machines swap their addresses; a machine is
//     copied, and both run; a cluster is recovered without the majority, which may be removed
//     before it comes back. TestRecoveries draws sequences of recoveries that stand, are undone or are
//     repeated, of returns of all machines to snapshots, and of partitions during the run of a job.
//
// # What is checked
//
//   - Logs that have an entry of one index and term have the same there, on every
//     write; each replica's entries, and what they brought about, as each is applied;
//     the hash of the whole state at every eighth index, and at rest (P9).
//   - One node at most leads in a term. Epochs only grow, and none is begun twice (P1).
//     Fencing tokens grow, also from one history of the cluster to another (P1).
//     An acknowledged command is on the disks of a majority at that moment (P2, P12),
//     and in the state at the end.
//   - No window is exceeded or forgotten; an escalation only over budget, and never because
//     of reserved restarts (P3, P10).
//   - No child of a group begins before its elder sibling is up, nor before all that
//     were ended with it have ended; none is asked to stop before its younger siblings
//     have ended (P4).
//   - A verified read sees what was acknowledged, or read, before it (P6).
//   - No decision on the end of a life that runs, and one on each end (P7). An end that
//     the keeper kept while there was no agent is told by the next one: its life is
//     never taken for one that nobody knows of; in the end no keeper keeps any. What was
//     stopped stays so (P11). Below what is paused nothing begins, moves or gives up, and
//     after the resume all of it runs.
//   - No node is refused as older than it was whose disk never went back.
//   - Of an exclusive child one life runs at a time, anywhere; only after a freeze of a
//     whole machine two, for less than 100 ms (P13). In TestRecoveries, the runs of a job do not overlap.
//   - After the heal, within a minute (wan: 150 s): every permanent child of a tree that
//     is neither failed nor stopped runs, exactly once in the whole cluster, where
//     the state says; nothing runs that no order names (P5).
//   - When all machines then stop one after another and start together, every child returns to its node.
//   - With nothing but short pauses, losses and latency, no node is lost (P16). Only the profile
//     patient has suspicions, and not because of losses and latency. A silence within its limits stops no
//     process and counts no restart. If many nodes are silent together, none is suspect or lost for a while.
//   - Within 3 s of a silence, each child that may have a stand-in has a process on a reachable machine, and
//     nothing is placed on the silent machine. No other child gets a second process. The exit of a stand-in
//     affects no other process, and at rest no stand-in is left (P38).
//   - An exclusive sleeper never has two processes, and sleep counts no restart. After the heal all sleepers sleep, each serves
//     a client from every machine, and a deploy tries them all within the memory of their machines (P47).
//   - In scenes with a plain volume: no fault makes a node stop the process that uses it (P35).
//   - A restart, update, move, drain or stop of a node costs no new connection to a port. Under
//     any fault, none ends in order without its answer (P18).
//   - Once a client has heard a run of an exclusive child, no older run gets a new request, nobody
//     hears what one says from then on, and that client's machine hears none at all (P19).
//   - In scenes with real stores: after each acknowledged apply, at each change of the voters, and after the
//     garbage collection, a majority of the voters has every retained folder on disk (P21).
//   - No program runs on a copy of a mirrored volume that lacks a confirmed write (P29). After the heal, every such
//     volume is protected, and if its home is then lost, its workers run on the standby within 2 s of the lease's end (P30).
//   - No goroutine is left: a bubble ends only when all of its own have.
//   - Every kind of fault did something, in the dense plans and in those of days (an
//     entry is written on a bad disk, a cut holds a packet up, a request is done), and
//     every checker had something to check.
//
// # Replay
//
// SELFWARE_SEEDS=N runs seeds 1 to N, SELFWARE_SEED=S one, with its plan, its trace and,
// with -v, the log of every node. A plan that fails is made smaller in processes of its
// own, and printed as what SELFWARE_PLAN=FILE runs again; one worth keeping goes into
// corpus/, which is always run. SELFWARE_VERBOSE=1 shows the trace of scenarios.
// SELFWARE_HOURS=N draws fresh seeds for hours (make soak). A seed always gives the same
// plan. Under plain "go test", the Go runtime still orders simultaneous events differently
// in each run. "make test-ci" and "make replay" use the command overlay, which repeats a run
// exactly.
//
// # What it cannot show
//
// Kernels, real disks and real processes: jepsen-lite and the end-to-end tests do. A
// paused agent goes on to compute here; its network, sessions and calls to its keeper
// stand still, and what it computed goes out when it goes on. A bubble cannot stop a
// goroutine of its own, and to hold all timers of raft, memberlist and the agent back would
// take a clock of our own in packages that use package time. What that hides is what an
// agent would compute from a stale clock in the instant in which it goes on; in the one
// place where that is known to matter, between a won election and the first entry, it is
// paused for real (pause-winner).
package simtest
