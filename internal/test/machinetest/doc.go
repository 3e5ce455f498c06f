// Package machinetest tests selfware on stock Debian systems, each with its own kernel, systemd, AppArmor and cgroup v2.
// It has only tests.
//
// The machines run under qemu without KVM, so a boot is slow: add a step to a test rather than a new test, where that
// fits. scripts/machine-disk.sh builds and caches their disks, and every test starts from a fresh copy. Each test has a
// "laptop", which is a set of namespaces without a route to the outside. Up to three machines share a public network with
// the laptop, and a private network with each other. The tests run commands over SSH, and cut a machine's power by
// killing qemu.
//
// The tests need root on Debian for x86-64, and run only with SELFWARE_LAB=1, which "make test-machines" sets.
// They need two idle cores. Each machine has 1 GB of memory. Images come from files, certificates come from pebble, and apt
// has a repository on the disk, without recommended packages.
//
// # Tests
//
// ONLY chooses among these:
//
//   - FirstSite types the guide to a site with a database, on three machines with the profile wan. Two memory leaks, a
//     power cut, a restore, reboots, an upgrade and a replacement must lose no confirmed order. The run is inconclusive if a
//     node is lost or a leader is elected during the fast leak.
//   - PreviousRelease runs that site on the deb of the previous release, upgrades it under writes, and cuts the power.
//   - Memory runs that site on one full and busy machine, and beside a slow leak.
//   - DebianTesting runs "machines add" and a container with an init on the newest packages. Four shapes of a leak must not
//     kill a stand-in for a database.
//   - Images types the guides on installing and on images, with runc and crun.
//   - Volume and Mirror move or mirror a volume, and cut the power of its home.
//   - Containers connects containers through the kernel's WireGuard, with Docker and ufw on one machine.
//
// # Keeping the machines
//
// With SELFWARE_KEEP_MACHINES=/var/tmp/kept, the machines keep running after the test, and you can go on from a failed
// step, as with ONLY='FirstSite/(reboot|upgrade)'. In /var/tmp/kept/TestFirstSite, bin/shell opens a shell on the laptop,
// where "ssh root@203.0.113.1" and "power off n1" work. To stop everything, send SIGKILL to the process in laptop.pid.
// Choose one test with ONLY, because kept machines slow down the tests that follow.
package machinetest
