// Package pipenet has a listener for connections in memory, such as those of net.Pipe. A node reaches its own store
// through it, and tests use it to run servers without sockets.
package pipenet
