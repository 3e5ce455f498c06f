// Package cluster connects a node to its cluster: it replicates the state with raft and, while
// the node leads, makes the leader's decisions and sends orders to the nodes.
//
// Every decision is an entry in the raft log. Only the leader proposes entries. It reports what
// happened on the nodes, adds the cluster time, and decides which nodes are lost and where
// children run (package decide). What follows for each child is computed when the entry is
// applied (package fsm). Each node has one session with the leader, through which it gets its
// orders. An order states what should run, not what to change, and all orders follow from the
// state. So a crash, a lost message or a new leader only costs time.
//
// # Where to start reading
//
//   - leader.go: the leader's loop for one term. It owns all of the leader's state. What arrives while
//     an entry is being committed goes into the next entry, so a single crash waits for one commit, and
//     hundreds of events share an entry when many things fail at once.
//   - contact.go, liveness.go: what the leader knows about each node.
//   - session.go, uplink.go: the leader's end and the node's end of a session.
//   - lease.go: why an exclusive child never runs twice.
//   - checksum.go, repair.go, halt.go: what happens when replicas differ.
//   - copies.go, starts.go: how a copied machine is kept from voting, and also a restored disk, which
//     has lost its record of votes.
//   - voters.go, leave.go: who votes, and how a node hands over its vote before it leaves.
//   - new_cluster.go: why a new cluster makes its first requests wait.
//   - level.go: how a cluster with two versions moves to the newer one.
//   - first_entry.go, first_keys.go: how a new cluster starts, and one whose data is from an older version.
//   - compact.go, rollback.go, stuck.go, snapshot.go, transfer.go: where we had to add something to
//     raft, and why.
//
// # Guarantees
//
//   - A command that Submit has acknowledged is on the disks of a majority (P2).
//   - A read after Verify sees every command acknowledged before it (P6).
//   - A request id is carried out at most once, however often it is retried (P7).
//   - Replicas compare the hashes of their states every 2,048 entries, or a minute after a
//     change, also between different builds (P9). A replica counts as wrong only if a majority
//     of all voters has another hash.
//   - A leader acts only through the log, and only after it has caught up with it; a minority
//     of the voters can do nothing (P12).
//
// # Faults
//
//   - Leader lost: its sessions end and the nodes dial the next leader, which sends each node the orders
//     that it lacks (link.Down.Abridge; uplink.go).
//   - Majority of the voters lost: no decisions are made. Everything keeps running except
//     exclusive children, whose leases expire.
//   - A node loses only its session: its exclusive children stop there, and start elsewhere
//     once its lease has expired. Its other children keep running until the node is declared
//     lost.
//   - Disk fails, is full or hangs: package raftstore exits the process.
//   - Slow disks: writes are slow, too, but the leader stays. Candidates wait for votes as long as the
//     disks need (election.go).
//   - This build cannot apply an entry or snapshot: Config.Fatal.
//   - Leadership lost while an entry is being committed: ErrUncertain. Retry with the same
//     request id.
//   - Overload: ErrBusy when 4,096 requests are waiting.
//
// # Raft
//
// We follow these rules when using raft. Most come from the bug report in parentheses. More rules are
// in packages raftnet (raft#695, #612) and raftstore (#503, #614, #661, #163).
//
//   - NotifyCh is buffered and always read (nomad#6977).
//   - Nothing is served before the barrier (nomad#5906).
//   - Leadership is transferred on shutdown, or when an operator asks, but not with raft's own
//     transfer, after which a leader may accept nothing (raft#696).
//   - Snapshots are rarely sent, because the log keeps a long tail (raft#697), though no longer
//     than a node can read at its start.
//   - There are 1, 3 or 5 voters. A voter is replaced before it is removed, except one that can never
//     come back, which is removed first (decide.Voters). In a cluster of two nodes, the second node has
//     a copy of the log but no vote.
//   - Addresses may change, ids may not.
package cluster
