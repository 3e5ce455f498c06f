// Package mirrortest tests mirrored volumes on a kernel that has DRBD and WireGuard. "make test-mirror" boots two guests
// with Debian's kernel in qemu, with a real node in each, and runs a third node beside them. Everything is in a network
// namespace of its own. The guests read the files of the host, so no image is built.
//
// A guest that is killed loses its memory, but its disk has no cache to lose. TestWritesWaitForTheStandbysFlush covers that.
package mirrortest
