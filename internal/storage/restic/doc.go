// Package restic stores the backups of volumes in a repository, by running the program restic of the node's distribution.
// It needs restic 0.12 or later.
//
// Each volume of a backup is one snapshot, with the folder data and the file owners. Its tags say all that a restore needs,
// so a new cluster can restore it with nothing but the repository's password. Other snapshots in the repository are left
// alone.
//
// # Faults
//
//   - restic is killed and leaves a lock: reading ignores locks. Writing removes stale locks, and waits for the others.
//   - Only some volumes of a backup were stored: List leaves the backup out, and its snapshots expire like others.
//   - A file cannot be read: the incomplete snapshot is removed, and Store fails.
//   - The repository hangs: restic is ended when it makes no progress.
//   - The repository is missing or has another id: Store fails with ErrOtherRepository.
//   - The disk of a new repository is not mounted: Store and List fail if the parent of its folder is missing.
//   - A snapshot cannot be read: lists leave it out and return an UnreadableError. Store goes on, and removes no snapshots.
//   - The repository is damaged: Store reports that, and removes no snapshots.
//   - The repository is append-only: Store succeeds, and reports that expired snapshots stay.
//   - Erase is interrupted: the other volumes of each backup stay listed, and the next call deletes the data that is left.
package restic
