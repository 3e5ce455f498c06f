// Package node assembles one node from its data dir: gossip, the cluster, the processes, the agent and
// the API. It makes no decisions itself.
//
// selfware-node runs a node in a process that is called the agent, under a keeper (package keeper).
// Start runs a node within another program instead, for the public package node. Such an embedded node has no keeper and no
// processes: its children are functions of the program (package function).
//
// # The data dir
//
//	node.json    settings of the node
//	token        join token; keep it secret
//	boot         how often the node has started, its last address, and whether it has yet to join
//	starts       record of the node's starts, used to detect a copied data dir
//	peers        last known addresses of the other nodes
//	notified     alert that this node has sent about a lost quorum, kept until it is resolved
//	api-names    additional host names of the API, one per line; see `--api-name`
//	hold-level   written by `selfware-node upgrade --hold`
//	versions-checked  record that no node of the cluster was too old for this version
//	node.key     private key of the node
//	mirror.key   private key for the tunnel of mirrors
//	store        record that the node has a store
//	requests.log requests to URLs that this node has accepted
//	raft/        raft log, vote and snapshots
//	logs/        output of the children
//	removed      reason why the node was removed from its cluster, or has retired
//	run/         runtime files: the lock, the record of processes, pid files, the sockets of the relay and the store, the count of failed starts, and which agents reported all their restarts
//	keeper.sock  socket for `selfware-node upgrade`
//	api.sock     socket of the API
//
// Shipped files and volumes are not in the data dir, but in the store (store.go). Nothing in this package deletes them.
//
// Init and Join prepare a data dir. They use an already prepared data dir as it is. If the options
// differ from its settings, they rewrite it, unless the node has been in a cluster before. A data dir is
// refused if it belongs to another version or node, or if its raft log is missing.
//
// # Faults and their outcome
//
//   - A port is taken, the disk is full, or the data dir is in use: Open fails, and its error says
//     what to do.
//   - The disk becomes full: the node keeps running and reports the problem (health.go). The output of
//     its children is dropped. If no space is freed before the reserve of package raftstore is used up,
//     the process exits, and so does each new agent until there is space.
//   - A part fails: Run stops the other parts and returns the error. The children keep running, and the
//     keeper starts another agent.
//   - The process is killed: the children keep running, and the keeper starts another agent. The keeper
//     holds a copy of the cluster port, so a connection that arrives in between is answered late, by the
//     next agent.
//   - The process hangs: the keeper kills it, with the same outcome.
//   - The keeper is killed: the whole node dies at once.
//
// # How it is tested
//
// The tests in this package run three embedded nodes in one process. internal/test/e2e tests nodes
// with real processes.
package node
