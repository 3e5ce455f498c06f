// Package systemdtest tests what an administrator does with nodes on machines with systemd: services,
// signals, reloads, the journal, reboots. It has no code of its own besides tests.
//
// scripts/systemd-machine.sh boots the machines, three for each cluster, with the files of deploy/,
// and makes clusters of them as docs/guides/install.md says. Children are redis and nginx of Debian, and
// small shell programs. A test has a cluster for itself, which another one gets afterwards.
//
// Units that are installed stay when a new binary comes. What depends on the binary therefore runs
// under the shipped unit and under that of the first release, testdata/released.service.
//
// It needs docker and root, and runs only with SELFWARE_LAB=1, as "make test-systemd" does.
package systemdtest
