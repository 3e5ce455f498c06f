package claim

// SocketStore is a Store that can put back the Unix sockets that a program has deleted from a volume.
type SocketStore interface {
	// SaveSockets remembers the open sockets in the volume at path.
	SaveSockets(path string) error
	// RestoreSockets puts back the saved sockets that are still open, unless another open socket has taken their place.
	RestoreSockets(path string) error
}
