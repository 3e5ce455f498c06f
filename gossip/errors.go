package gossip

import (
	"errors"
	"fmt"
	"strings"
)

var (
	// errUnreachable means that nobody answered at the address.
	errUnreachable = errors.New("nobody answers there")
	// errWrongKey means that the other node belongs to this cluster but has a different gossip key.
	errWrongKey = errors.New("the gossip keys differ")
	// errWrongCluster means that the other side closed the connection after it received the cluster id.
	// memberlist gives no reason, so the other side may also be a different kind of program.
	errWrongCluster = errors.New("it belongs to another cluster or is no selfware node")
	// errIncompatible means that the other node, or a node that it knows, has a different protocol
	// version.
	errIncompatible = errors.New("protocol versions do not match")
	// errJoin means that the exchange failed for another reason, which the message gives.
	errJoin = errors.New("the exchange failed")
	// errClosed means that this node has left or shut down.
	errClosed = errors.New("gossip has ended")
)

// joinErrorCauses maps phrases in the error messages of memberlist and of the kernel to errors.
// memberlist wraps errors with %v, so only their text is available. The first match is used. A test
// checks each phrase against real nodes.
var joinErrorCauses = []struct {
	words string
	err   error
}{
	{"no installed keys could decrypt", errWrongKey},
	{"is not encrypted", errWrongKey},
	{"protocol version", errIncompatible},
	{"failed to resolve", errUnreachable},
	{"dial tcp", errUnreachable},
	{"dial udp", errUnreachable},
	{"timeout", errUnreachable},
	{"EOF", errWrongCluster},
	{"connection reset", errWrongCluster},
	{"broken pipe", errWrongCluster},
}

// explainMemberlistJoinError explains why a join with one address failed.
func explainMemberlistJoinError(addr string, err error) error {
	text := err.Error()
	for _, c := range joinErrorCauses {
		if strings.Contains(text, c.words) {
			return fmt.Errorf("cannot join %s: %w", addr, c.err)
		}
	}
	return fmt.Errorf("cannot join %s: %w: %s", addr, errJoin, collapseWhitespace(text))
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
