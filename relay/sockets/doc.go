// Package sockets reads the kernel's table of listening sockets. So a node learns whether a program listens
// without connecting to it, which would show in the program's log.
package sockets
