// Package datadir finds the node on this machine by its data dir. It reads the node's settings, finds its socket, and says
// how to start the node or let it join again. A build that is only a client refuses every data dir.
package datadir
