// Package host connects a store (package store) to its node. It starts the store when it is first needed, passes the
// requests of other nodes to it, and checks the folders of a start for the runner.
//
// On a node with a keeper the store is a process of its own, so that hashing and disk writes never delay the agent's
// lease. The agent only authenticates peers and copies bytes. The process gives a low processor and I/O priority to all
// work for which no child waits (priority.go). On an embedded node the store runs in the same process, and lowers no
// priority.
//
//	other node ── cluster port ──▶ agent (proxy.go) ── ID.store ──▶ store process (main.go)
//	other node ◀─ cluster port ─── agent (calls.go) ◀── ID.node ─── store process
//
// The two unix sockets are in the data dir. ID is new for each process.
//
// # Guarantees
//
//   - A node that has never had files or volumes has no store process, no sockets and no store folder.
//   - The store learns the id of each caller from the handshake of the cluster port, never from the caller. Once the
//     cluster has keys, a peer that has only the join token is refused.
//   - A store process never outlives its agent, and belongs to the same version.
//   - Host.CheckFolders needs only the disk. It works without a store process and without a leader.
//
// # Faults and their outcome
//
//   - The store process is killed: its requests fail, and the next request starts another process. Children keep running.
//   - The agent is killed or replaced: the store process exits at once. The next agent kills it if it has not.
//   - The store's folder cannot be created, or another node uses it: each request fails with the reason, and with the
//     advice to use --store. A start that needs files fails as unfit, and a start that needs a volume waits.
//   - The store's folder is gone, as when its disk is not mounted: the same, until it is back. The node creates no other
//     store unless an operator allows that (missing.go).
//   - The store has no room for the files of a start: the start fails as unfit, unless the child has volumes.
package host
