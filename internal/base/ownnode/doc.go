// Package ownnode lists the nodes that are embedded in this process, so that the Go client reaches them over their
// unix sockets even if it is given their API addresses. A TCP connection would give the program only the role view.
// The list is in memory, so no other process gains anything from it.
package ownnode
