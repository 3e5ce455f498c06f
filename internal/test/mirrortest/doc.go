// Package mirrortest tests mirrored volumes on a kernel that has DRBD and WireGuard. "make test-mirror" boots two or three guests
// with Debian's kernel in qemu, with a real node in each, and runs one more node beside them. Everything is in a network
// namespace of its own. The guests read the files of the host, so no image is built.
//
// A guest that is killed loses its memory, and most of the writes that the disk of its store has not flushed.
//
// FAULTS sets the number of random faults, which take about half a minute each. The default has each kind once. To try another
// kernel, unpack its package and name that folder in KERNEL.
package mirrortest
