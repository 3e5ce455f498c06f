package store

import (
	"net/http"
	"strconv"
)

// The headers that tell a store who sent a request. Whoever authenticates the connection must call SetCaller for every
// request, so that a peer cannot set them itself. A store refuses a request without them.
const (
	HeaderNode   = "Selfware-Peer-Node"
	HeaderWorker = "Selfware-Peer-Worker"
)

// Caller is the authenticated node that sent a request. It may be the store's own node.
type Caller struct {
	ID string
	// Worker is set for a worker node, unless it is the store's own node. It limits what the caller may do.
	Worker bool
}

// SetCaller sets the headers that identify the caller, and replaces any values that the caller sent.
func SetCaller(h http.Header, c Caller) {
	h.Set(HeaderNode, c.ID)
	h.Set(HeaderWorker, strconv.FormatBool(c.Worker))
	// A reverse proxy removes the headers that Connection names.
	h.Del("Connection")
}

// callerOf reads the headers of SetCaller.
func callerOf(r *http.Request) (Caller, error) {
	id := r.Header.Get(HeaderNode)
	worker, err := strconv.ParseBool(r.Header.Get(HeaderWorker))
	if id == "" || err != nil {
		return Caller{}, errorf(ErrForbidden, "the request does not say which node sent it")
	}
	return Caller{ID: id, Worker: worker}, nil
}
