// Package volume keeps the volumes on a node's disk, and copies them between nodes.
//
// The agent calls Place.Check and PrepareForUse before it starts a worker; they need no other process. Everything else
// is the Manager, which is part of the node's store and follows the leader's plan.
//
// # Backups
//
// Begin here to read the code of the key backup. A run passes through these places:
//
//   - internal/decide/backups.go decides when a run is due, and which node gets the copy.
//   - fsm/backup_jobs.go stores the run and its result. backups.go of package leader moves it from phase to phase.
//   - backup.go runs on the node of the copy, and makes the passes of a move. backup_base.go shares unchanged files.
//   - snapshot.go runs on the home, and freezes the workers for the last pass. block_snapshot.go does that for a mirror.
//   - Package restic stores the copy in a repository, and package volumestatus describes the result to operators.
//   - restore.go and restore_copy.go turn a backup into a volume again.
//
// Package clusterbackup is unrelated: it saves the cluster's own state.
//
// # Layout
//
//	STORE/volumes/TREE/NAME[@INSTANCE]/data    what the worker gets
//	STORE/volumes/TREE/NAME[@INSTANCE]/stamp   cluster, node, volume id, generation, seal and mark
//	STORE/volumes/TREE/NAME[@INSTANCE]/owners  the users of the last starts, and how to undo the last change of user
//	STORE/volumes/TREE/NAME[@INSTANCE]/first-content  which shipped files the volume still waits for
//	STORE/incoming/OWNER/GENERATION@VOLUME/    a copy that a transfer builds; it has a stamp once it is complete
//	STORE/retired/TIME@VOLUME+RANDOM/          a copy that is outdated, or had to make way; +moved or +released may follow
//	STORE/backups/OWNER/NUMBER@VOLUME+ID/      a backup, or the spare in which the next is built; it also has a manifest
//	STORE/scratch/                             snapshots, exports, and the hashes of unchanged files; deleted at each start
//	STORE/restic/                              the cache of restic
//	STORE/discarded/                           copies that are being deleted
//
// # Guarantees
//
//   - A copy gets its stamp only after its data is synced, and a transfer is Ready only when the stamps are synced.
//     A copy with a stamp is never written by a transfer again. A spare loses its stamp before it is reused.
//   - A backup never writes to a file that it shares with another backup. A volume shares no file with a backup: a
//     restore copies the files, or else uses up the backup and deletes the volume's other backups on that node.
//   - A copy is renamed into place only when a plan says that its generation is current on this node.
//   - The last pass of a move reads a volume only after it is sealed on disk and no process uses it. A start is listed
//     as a user before it reads the seal, so either the start sees the seal or the pass sees the start.
//   - A mark is reported only when it is on disk. No start, move or export uses a copy whose mark is below the plan's or
//     the order's mark, until an operator has accepted that copy.
//   - A copy with a stamp is deleted only if it belongs to this cluster and node, and a plan says that it was removed,
//     that its transfer was aborted, or that it is outdated.
//   - A copy that may have been current is deleted only if a move has copied it, or the leader has released it. Any other is
//     stranded: the node reports it, and keeps it until the user deletes it or an erasure covers it (erase.go).
//   - An outdated copy is kept for a day. One that a move left behind is deleted earlier if the node has a newer retired
//     copy of the volume. None is deleted while the volume's home is down, or is this node and lacks the current copy.
//
// # Faults
//
//   - The store or the machine stops during a copy: the copy resumes, and first hashes what the disk has.
//   - It stops after Ready: Ready is reported again, and the copy is installed after the commit.
//   - It stops during an installation: the next plan completes the installation. The worker waits until then.
//   - It stops during an import: the sender gets an error and must begin again. The volume is unchanged.
//   - The peer is unreachable or stalls: the last pass fails after 10 seconds, an earlier pass after 30.
//   - A file cannot be read, or the disk lacks space or refuses a write: the transfer fails, and says so.
//   - The home's disk is full: its volumes can still be sealed, marked, moved away and removed.
//   - A copy is changed behind the store's back: a start notices at once, and the report within a minute (review.go).
//   - An outdated plan arrives after a restart: it deletes and replaces nothing that a later plan has made.
package volume
