// Package peer finds out which local account is at the other end of a connection. The answer comes from
// the kernel, not from the other end: from SO_PEERCRED for a unix socket, and for TCP from a
// sock_diag(7) query for exactly the socket at the other end.
//
// An error means that the other end is not known to be on this machine. That is the case for other
// machines, for other network namespaces such as those of containers, and where the kernel does not
// support the query.
package peer
