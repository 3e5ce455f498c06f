// Package machinetest tests the deb package on stock Debian systems, each with its own kernel, systemd, AppArmor and
// cgroup v2. It has only tests.
//
// The machines run under qemu without KVM, so a boot is slow: add a step to a test rather than a new test, where that
// fits. scripts/machine-disk.sh builds and caches their disks, and every test starts from a fresh copy. A machine has a
// default route that leads nowhere, and the two machines of a test share a private link. The tests run commands over
// SSH, and cut a machine's power by killing qemu.
//
// The tests need root on Debian for x86-64, and run only with SELFWARE_QEMU=1, which "make test-machines" sets.
package machinetest
