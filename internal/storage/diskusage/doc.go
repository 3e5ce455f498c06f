// Package diskusage watches the disks of a node's data dir and store, and finds out what has filled them.
//
// # Guarantees
//
//   - While a disk has room, none of its folders is read.
//   - A scan reads a limited number of entries for a limited time. A folder with very many files does not keep the
//     others from being measured, and is marked as incomplete.
//   - Scans take at most 1 % of the time, and 0.1 % while the use of the disk does not change and its consumers stay in place.
//   - A scan follows no link inside a folder, and enters no other file system.
//   - Reading the result never waits for a disk.
//
// # Faults
//
//   - A disk hangs: the last result stays.
//   - A folder cannot be read, or a program holds a deleted file open: that space counts as not selfware's.
package diskusage
