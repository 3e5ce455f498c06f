// Package clusterbackup reads and writes backups that hold the state of a cluster together with the files of its trees.
//
// # Format
//
// A backup is a magic string, a version of four bytes, and records. A record is one byte for its kind, four bytes for
// the length of its data, and the data. Numbers are big-endian. The first record is the sealed snapshot. Then come
// manifests and blocks; a block is stored once, however many folders have it. The last record is the SHA-256 of all that
// precedes it.
//
// # Guarantees
//
// Neither Save nor Open holds the content of files in memory. Open checks the whole backup, so nothing is uploaded or
// restored from a damaged one.
//
// # Faults
//
//   - No node has a folder: Save leaves it out, and lists it in its result.
//   - The leader changes during Save: it continues with the blocks that it still lacks.
//   - The backup is cut short or damaged, or has a newer version: Open fails.
package clusterbackup
