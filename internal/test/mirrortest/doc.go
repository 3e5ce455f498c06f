// Package mirrortest tests mirrored volumes on a kernel that has DRBD. "make test-mirror" boots two guests of Debian's
// user-mode-linux, with a real node in each, and runs a third node beside them. Everything is in a network namespace of
// its own. The guests read the files of the host, so no image is built.
//
// The kernel of user-mode-linux has no WireGuard, so its nodes are built with the tag mirrorlab. If SELFWARE_MIRROR_KERNEL
// names an unpacked package of Debian's kernel, the guests run that kernel in qemu instead, with the ordinary binary.
//
// A guest that is killed loses its memory, but its disk has no cache to lose. TestWritesWaitForTheStandbysFlush covers that.
package mirrortest
