// Package cgrouptest tests limits on a kernel that enforces them. "make test-cgroup" boots Debian's
// user-mode-linux, which needs neither root nor KVM, and runs the tests and their nodes in it. The
// guest can read the files of the host, and changes none of its cgroups.
package cgrouptest
