// Package node puts one node together from its data dir: gossip, the cluster, the processes, the
// agent and the API. It decides nothing itself.
//
// selfware-node runs it in a process that is called the agent, under a keeper (package keeper).
// Start runs a node within another program instead. Such a node has no keeper and no processes: its
// children are functions of the program (package function).
//
// # The data dir
//
//	node.json   settings of the node
//	token       token that other nodes need to join, a secret
//	boot        how often the node has started, its last address, and whether it has yet to join
//	starts      starts of the node, which tell copies of the data dir apart
//	peers       other nodes, and where they were last
//	notified    what this node has posted about a lost quorum, until it has posted the end
//	api-names   more host names of the API, one a line; see `--api-name`
//	hold-level  written by `selfware-node upgrade --hold`
//	raft/       raft log, vote and snapshots
//	logs/       output of the children
//	removed     why the node is not in its cluster any more
//	run/        lock, record of processes, the pids of keeper, watcher and agent, the count of failed starts, and which agents reported all their restarts
//	keeper.sock socket for `selfware-node upgrade`
//	api.sock    socket of the API
//
// Init and Join prepare a data dir. One that is prepared already they use as it is. If the options
// differ, they correct it, unless the node was in a cluster before. A data dir of another version or
// node, or without its raft log, is refused.
//
// # Faults and their outcome
//
//   - A port is taken, the disk is full, or the data dir is in use: Open fails, and its error says
//     what to do.
//   - The disk becomes full: the node goes on, and says so (health.go). What its children write is
//     dropped. If there is no room before the reserve of package raftstore is used up, the process
//     ends, and so do the next ones until there is room.
//   - A part fails: Run stops the others and returns the error. The children go on, and the keeper
//     starts another agent.
//   - The process is killed: the same. The keeper has a copy of the cluster port, so who connects
//     meanwhile is answered late, by the next agent.
//   - The keeper is killed: the whole node dies at once.
//
// # How it is tested
//
// Embedded nodes here, three in one process. Nodes with real processes in internal/test/e2e.
package node
