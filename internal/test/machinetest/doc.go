// Package machinetest tests selfware on stock Debian systems, each with its own kernel, systemd, AppArmor and cgroup v2.
// It has only tests.
//
// The machines run under qemu without KVM, so a boot is slow: add a step to a test rather than a new test, where that
// fits. scripts/machine-disk.sh builds and caches their disks, and every test starts from a fresh copy. Each test has a
// "laptop", which is a set of namespaces without a route to the outside. Up to three machines share a public network with
// the laptop, and a private network with each other. The tests run commands over SSH, and cut a machine's power by
// killing qemu.
//
// The tests need root on Debian for x86-64, and run only with SELFWARE_QEMU=1, which "make test-machines" sets.
package machinetest
