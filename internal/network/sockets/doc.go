// Package sockets reads the kernel's table of listening sockets. That lets a node learn whether a
// program listens without connecting to it, which would show up in the program's log.
package sockets
