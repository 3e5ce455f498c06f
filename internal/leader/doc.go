// Package leader is the leader's side of shipped files and volumes. While a node leads a cluster, its
// Coordinator sends each node's store a plan, and collects the reports of the stores. Neither is in the log, so a new
// leader starts from the replicated state and asks the stores again.
//
// # Which node keeps which folder
//
//   - Raft's servers, which are the voters and the nodes that are about to vote, keep every retained folder: those of the
//     current revision, of the previous revisions, of existing runs and of staged specs, for all architectures.
//   - Any node keeps the folders of its own children, and of children whose volumes move to it, for its architecture.
//   - A node prefetches the folders of children that may fail over to it. Every eligible node prefetches if there are at
//     most eight, and otherwise the two that placement would choose next.
//
// # Guarantees
//
//   - Propose submits a spec only while a majority of the voters has its folders on disk, and has accepted a plan that
//     forbids deleting them (P21).
//   - A change of voters keeps that majority for each folder that a reachable node has. A folder that no reachable node
//     has never blocks a change. A change of voters and Propose exclude each other.
//   - MakeRoom gives up revisions only through the log. The plans follow the state, so their folders go afterwards (P21).
//   - A plan allows deleting, so it is sent only after the leadership has been verified.
//   - A transfer of volumes is committed only when its target has reported that the new generation is on its disk.
//   - A plan releases the data that a removal, an import or a restore has given up only if its home answered just before.
//   - The mark of a volume is recorded only when its home has reported that the mark is on its disk.
//   - The work for a log entry depends on the paths that it changed. If the cluster has neither files nor volumes, each
//     store is asked once in a term.
//
// # Faults
//
//   - The leader changes: staged specs are forgotten, calls fail with cluster.ErrNotLeader, and the next leader aborts
//     the imports that were under way. Moves and creations continue.
//   - A store hangs or cannot be reached: after ten seconds nothing waits for it, except for a majority. A move or an
//     import is aborted after ten seconds in its final phase, and after a minute before that.
//   - A node cannot open its store: a move or an import that needs that store is aborted at once, with the reason.
//   - A store answers, but its fetches make no progress: after two minutes they count as failed.
//   - The leader's own store hangs: uploads fail once the leader has noticed that, which takes up to a minute.
//   - A store restarts: it gets its plan again at once.
//   - A node cannot fetch a folder: an apply goes on without that node if a majority of the voters has the folder. The
//     node gets no vote, and another node is tried. The apply is refused if the folder does not fit beside its worker's volumes.
package leader
