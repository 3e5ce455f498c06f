// Package sshtest tests logins through Debian's sshd. Run it with "make test-ssh", as root.
//
// The test process is the laptop. Each machine has its own network, mounts, processes and accounts, and the nodes use a
// private network to which the laptop has no route.
package sshtest
