package gossip

import (
	"errors"
	"fmt"
	"strings"
)

var (
	// ErrUnreachable means that nobody answered at the address.
	ErrUnreachable = errors.New("nobody answers there")
	// ErrWrongKey means that the other node belongs to this cluster but has a different gossip key.
	ErrWrongKey = errors.New("the gossip keys differ")
	// ErrWrongCluster means that the other side closed the connection after it received the cluster id.
	// memberlist gives no reason, so the other side may also be a different kind of program.
	ErrWrongCluster = errors.New("it belongs to another cluster or is no selfware node")
	// ErrIncompatible means that the other node, or a node that it knows, has a different protocol
	// version.
	ErrIncompatible = errors.New("protocol versions do not match")
	// ErrJoin means that the exchange failed for another reason, which the message gives.
	ErrJoin = errors.New("the exchange failed")
	// ErrClosed means that this node has left or shut down.
	ErrClosed = errors.New("gossip has ended")
)

// joinErrorCauses maps phrases in the error messages of memberlist and of the kernel to errors.
// memberlist wraps errors with %v, so only their text is available. The first match is used. A test
// checks each phrase against real nodes.
var joinErrorCauses = []struct {
	words string
	err   error
}{
	{"no installed keys could decrypt", ErrWrongKey},
	{"is not encrypted", ErrWrongKey},
	{"protocol version", ErrIncompatible},
	{"failed to resolve", ErrUnreachable},
	{"dial tcp", ErrUnreachable},
	{"dial udp", ErrUnreachable},
	{"timeout", ErrUnreachable},
	{"EOF", ErrWrongCluster},
	{"connection reset", ErrWrongCluster},
	{"broken pipe", ErrWrongCluster},
}

// explainMemberlistJoinError explains why a join with one address failed.
func explainMemberlistJoinError(addr string, err error) error {
	text := err.Error()
	for _, c := range joinErrorCauses {
		if strings.Contains(text, c.words) {
			return fmt.Errorf("cannot join %s: %w", addr, c.err)
		}
	}
	return fmt.Errorf("cannot join %s: %w: %s", addr, ErrJoin, collapseWhitespace(text))
}

// collapseWhitespace puts the list that hashicorp/go-multierror prints on one line.
func collapseWhitespace(s string) string { return strings.Join(strings.Fields(s), " ") }

// explainMemberlistStartError explains why memberlist could not start.
func explainMemberlistStartError(c Config, err error) error {
	text := collapseWhitespace(err.Error())
	switch {
	case strings.Contains(text, "address already in use"):
		return fmt.Errorf("cannot listen on %s (gossip): address already in use; is another node running there? "+
			"(choose another address or stop that node)", c.listenAddr())
	case strings.Contains(text, "cannot assign requested address"):
		return fmt.Errorf("cannot listen on %s (gossip): this machine has no such address", c.listenAddr())
	case strings.Contains(text, "permission denied"):
		return fmt.Errorf("cannot listen on %s (gossip): permission denied", c.listenAddr())
	}
	return fmt.Errorf("cannot start gossip on %s: %s", c.listenAddr(), text)
}
