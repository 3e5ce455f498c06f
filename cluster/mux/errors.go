package mux

import (
	"errors"
	"fmt"
	"net"
	"syscall"
)

// These errors say why a connection failed. DialPurpose and DialNode wrap one of them, or the error of
// the underlying dial.
var (
	// ErrWrongKey: the two sides do not hold the same cluster key.
	ErrWrongKey = errors.New("the cluster key is wrong: use the token of this cluster")
	// ErrWrongCluster: the other side is a node of another cluster. The error
	// that wraps it is a *ClusterError with both ids.
	ErrWrongCluster = errors.New("wrong cluster")
	// ErrWrongNode: the address now belongs to another node of this cluster.
	ErrWrongNode = errors.New("wrong node")
	// ErrVersion: the other side speaks another version of the handshake.
	ErrVersion = errors.New("other protocol version")
	// ErrNoService: the other side is a node of this cluster but does not
	// serve this purpose (yet, or any more).
	ErrNoService = errors.New("not served there")
	// ErrStale: the other side has seen a newer start of this node, or a longer log than this node has
	// now, and refuses the connection.
	ErrStale = errors.New("the data dir of this node has gone back in time: it was copied, or restored from a backup or a snapshot of its machine; " +
		"it must not be used, because it has forgotten votes and log entries: join as a new node with an empty data dir")
	// ErrRefused: the cluster has another key for this node, or the node has left.
	ErrRefused = errors.New("the cluster refuses this node: it has left, or its key is not the one that the cluster knows; " +
		"join as a new node with an empty data dir")
	// ErrNotSelfware: what answers on the port is another program.
	ErrNotSelfware = errors.New("not a selfware port")
	// ErrHungUp: the other side closed the connection during the handshake without giving a
	// reason. It may be overloaded, stopping, or another program.
	ErrHungUp = errors.New("the other side closed the connection during the handshake")
	// ErrMalformed: a handshake message has the wrong format.
	ErrMalformed = errors.New("malformed handshake")
)

// isRoutineRefusal reports whether a connection was refused only because one of the two nodes is
// starting or stopping, or no longer leads.
func isRoutineRefusal(err error) bool {
	for _, known := range []error{ErrNoService, ErrHungUp, net.ErrClosed, syscall.ECONNRESET, syscall.EPIPE} {
		if errors.Is(err, known) {
			return true
		}
	}
	return false
}

// refusalCodeFor returns the reply code and detail for a dialer that is refused with err.
func refusalCodeFor(err error) (code byte, detail string) {
	if other := new(ClusterError); errors.As(err, &other) {
		return codeCluster, other.Ours
	}
	for _, known := range []struct {
		err  error
		code byte
	}{
		{ErrVersion, codeVersion}, {ErrNoService, codeNoService}, {ErrWrongNode, codeRefused}, {errLeft, codeRefused},
	} {
		if errors.Is(err, known.err) {
			return known.code, ""
		}
	}
	return codeStale, "" // an error of Starts
}

// ClusterError: two nodes belong to different clusters.
type ClusterError struct {
	Ours, Theirs string
}

func (e *ClusterError) Error() string {
	return fmt.Sprintf("wrong cluster: we belong to %s, the other side to %s", e.Ours, e.Theirs)
}

// Is makes errors.Is(err, ErrWrongCluster) true.
func (e *ClusterError) Is(target error) bool { return target == ErrWrongCluster }
