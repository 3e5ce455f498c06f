// Package netconn names the methods that some connections have in addition to those of net.Conn. Callers find them
// with a type assertion, so each type that has them needs a compile-time check next to its declaration. The package also reaches
// the socket below the layers of a connection, reads and writes sockets with raw system calls, sends the records of
// TLS in batches, and has a listener for connections in memory.
package netconn
