// Command jepsen-lite runs a cluster of real processes under faults, and checks whether it kept its
// promises.
//
//	jepsen-lite run --workload exclusive --nemesis kill,pause-agent --time 60s --dir OUT
//	jepsen-lite run --workload fenced --nemesis partition-one+pause-agent --dir OUT
//	jepsen-lite matrix --workload exclusive,fenced --nemesis all --time 20s --dir OUT
//	jepsen-lite check OUT
//	jepsen-lite list
//
// It exits with 0 if the run was valid, 1 if it was not, 2 if it could not test.
//
// # A run
//
// A lab (package lab) starts nodes of the release binary. The children are witnesses (package witness),
// and clients and subscribers (package workload) send requests. For the duration of --time, nemeses
// (package nemesis) inject one fault after another, chosen by the seed. Then all faults are healed, all
// children must run again, and all data is read once more. Finally the nodes are killed and their disks
// are read (package offline). The records (package history) are checked (package check) and visualized
// (package report).
//
// A+B injects two overlapping faults. The second comes up to a second after the first, they heal in
// random order, and each is checked with its own times and nodes. Two faults that would undo each
// other's work are refused. So is a stopped keeper together with a dead agent, because then no process
// is left that could stop a child.
//
// A copy of a node, or a node that a forced recovery left behind, must not run beside the cluster. It
// must exit with code 44, or with code 1 if it finds its original at the address that both know. A
// recovery may lose what its survivor did not have, but must keep everything else.
//
// Checkers base their exceptions on observed effects, not on the names of faults. nemesis.jsonl says
// which nodes were frozen or could reach no majority, and when.
//
// The workload "ports" has a register behind an exclusive child. Clients in each node's network reach it
// through that node's relay. Only workloads with a port support the nemeses move-child and kill-relay, and the
// target "server": freeze-node:server freezes the node of that child.
//
// The workload "stand-in" has a site with one instance behind that port. It is meant for --profile patient, the default of
// nodes, which alone has suspicions. The machine of a killed node still refuses connections, even after power-cut, so a
// machine that dies silently is partition-one:server+kill-node:server.
//
// The workload "volume" has children with shipped files that count in their volumes, while an operator moves them, drains
// nodes and deploys new files. It supports every nemesis except recover and those for ports.
//
// The workload "names" adds and removes the exclusive instances of a named pool, several in one request, and sometimes more
// than the pool may have. After the last fault, its clients only list the names.
//
// The workload "outages" counts the stops of every kind of healthy child, and reset connections. It is meant for three
// nodes, where partition-bridge is one broken link, and for freeze-*, disk-stall and partition-* with --hold.
//
// The nemeses cpu-hog, start-storm, fork-storm and disk-flood are loads: each applies a tree whose children
// use up the machine. They need root, and share a run only with each other. The time of --hold begins
// when all children of a load have started. Witnesses stall under a load, which the results list as time
// "away", but only a stop breaks P26.
//
// Clocks can be skewed only in a special build. For clock-* faults, the nodes are built from the module
// that contains the working directory, and --binary is ignored. Outside the module these faults are
// refused, and a matrix says so before its first cell.
//
// # A matrix
//
// A matrix does one run, called a cell, for each pair of workload and nemesis. After each cell it writes
// matrix.json for programs and matrix.md for people. A cell usually takes half a minute longer than
// --time, and at most four minutes longer. No cell starts after --limit.
//
// # What OUT holds
//
// OUT holds results.json with `valid` and a row for each checker, the streams, the log of each node,
// timeline.html, registers.html and plot.svg. If the run was not valid, it also holds the nodes' raft
// folders.
//
// # Limits
//
// Real processes cannot be replayed: a seed gives the same faults and the same
// operations, not the same run.
package main
