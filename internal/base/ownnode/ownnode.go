package ownnode

import "sync"

// sockets maps the API address of each embedded node to the path of its socket.
var sockets sync.Map

// Add records a node whose API is at address, which is host:port. The caller must call remove when the node closes.
func Add(address, socket string) (remove func()) {
	sockets.Store(address, socket)
	return func() { sockets.CompareAndDelete(address, socket) }
}

// Socket returns the socket of the embedded node whose API is at address, or "" if this process has no such node.
func Socket(address string) string {
	value, _ := sockets.Load(address)
	socket, _ := value.(string)
	return socket
}
