package gossip

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"strings"

	"github.com/hashicorp/memberlist"

	"github.com/selfware/selfware/internal/base/textutil"
)

// Config holds the settings for New. NodeID, BootID, ClusterID, Key and BindAddr are required.
type Config struct {
	NodeID  string // durable random id of this node
	BootID  string // random id of this process start
	BootSeq uint64 // greater than at every earlier start of this node; the caller persists it

	ClusterID string // 1 to 200 bytes; nodes of another cluster are refused
	Key       []byte // 32 bytes, the same on all nodes; see UseKeys

	BindAddr      string // IP to listen on, UDP and TCP
	BindPort      int    // 0 picks a free port
	AdvertiseAddr string // IP that others use; empty: BindAddr, which then must not be 0.0.0.0 or ::
	AdvertisePort int    // 0: the port that was bound

	Meta    Meta    // sent to all others; the ids may be left empty
	Profile Profile // empty: lan

	// Seeds returns gossip addresses to join, "host:port" with an IP or a DNS name. Each round of
	// Run calls it again. nil: none.
	Seeds func() []string
	// Lookup resolves DNS names of seeds. nil: the system's resolver.
	Lookup func(ctx context.Context, host string) ([]string, error)

	Transport memberlist.Transport // nil: real UDP and TCP
	Logger    *slog.Logger         // nil: discard
}

// Validate returns everything that is wrong with c.
func (c Config) Validate() error {
	var errs []error
	bad := func(wrong bool, format string, args ...any) {
		if wrong {
			errs = append(errs, fmt.Errorf("cannot start gossip: "+format, args...))
		}
	}
	bad(!isValidID(c.NodeID), "node id %q must have 1 to 64 letters, digits, '-' or '_'", c.NodeID)
	bad(!isValidID(c.BootID), "boot id %q must have 1 to 64 letters, digits, '-' or '_'", c.BootID)
	bad(c.ClusterID == "" || len(c.ClusterID) > 200, "cluster id %q must have 1 to 200 bytes", c.ClusterID)
	bad(len(c.Key) != 32, "the key has %d bytes, not 32", len(c.Key))
	bad(c.BindPort < 0 || c.BindPort > 65535, "port %d is not in 0..65535", c.BindPort)
	bad(c.AdvertisePort < 0 || c.AdvertisePort > 65535, "advertised port %d is not in 0..65535", c.AdvertisePort)
	_, err := ParseProfile(string(c.Profile))
	bad(err != nil, "%v", err)
	bind, err := netip.ParseAddr(c.BindAddr)
	bad(err != nil, "bind address %q is not an IP", c.BindAddr)
	if c.AdvertiseAddr != "" {
		ip, err := netip.ParseAddr(c.AdvertiseAddr)
		bad(err != nil || ip.IsUnspecified(), "advertised address %q is not an IP that others can reach", c.AdvertiseAddr)
	} else {
		bad(err == nil && bind.IsUnspecified(), "bound to %s, it needs an address to advertise", c.BindAddr)
	}
	if _, err := c.encodeOwnMeta(c.Meta); err != nil {
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// isValidID reports whether s can be a node id or a boot id. It allows no '.', which separates the two
// ids in a gossip name, and no '/', at which memberlist splits names.
func isValidID(s string) bool {
	return s != "" && len(s) <= 64 && strings.IndexFunc(s, func(r rune) bool {
		return !textutil.IsAlphanumeric(r) && r != '-' && r != '_'
	}) < 0
}

// encodeOwnMeta fills the empty ids of m from c and encodes m. It returns an error if m has the ids of
// another node or start.
func (c Config) encodeOwnMeta(m Meta) (encoded []byte, err error) {
	m.NodeID = cmp.Or(m.NodeID, c.NodeID)
	m.BootID = cmp.Or(m.BootID, c.BootID)
	m.BootSeq = cmp.Or(m.BootSeq, c.BootSeq)
	if m.NodeID != c.NodeID || m.BootID != c.BootID || m.BootSeq != c.BootSeq {
		return nil, fmt.Errorf("cannot gossip about node %s (boot %s): this is node %s (boot %s)", m.NodeID, m.BootID, c.NodeID, c.BootID)
	}
	return m.encode()
}

// protocolVersion changes when Meta or its use does. Nodes with another version are refused.
const protocolVersion = 1

func (c Config) memberlistConfig(d *delegate, ring *memberlist.Keyring, log *slog.Logger) *memberlist.Config {
	m := memberlist.DefaultLANConfig()
	Timing(c.Profile).applyTo(m)
	m.Name = gossipName(c.NodeID, c.BootID)
	m.Label = c.ClusterID
	m.Keyring = ring
	m.BindAddr, m.BindPort = c.BindAddr, c.BindPort
	m.AdvertiseAddr = c.AdvertiseAddr
	if c.Transport == nil { // else the transport knows its address
		m.AdvertiseAddr = cmp.Or(c.AdvertiseAddr, c.BindAddr)
	}
	m.AdvertisePort = cmp.Or(c.AdvertisePort, c.BindPort)
	m.Transport = c.Transport
	m.RequireNodeNames = true     // a restarted process must not answer for its predecessor
	m.EnableCompression = false   // costs more than it saves on our small messages
	m.GossipVerifyIncoming = true // no plain text accepted
	m.GossipVerifyOutgoing = true // none sent
	m.MsgpackUseNewTimeFormat = true
	m.DelegateProtocolMin = protocolVersion
	m.DelegateProtocolMax = protocolVersion
	m.DelegateProtocolVersion = protocolVersion
	m.Delegate = d
	m.Events = d
	m.Alive = d
	m.Conflict = d
	m.LogOutput, m.Logger = nil, newMemberlistLogger(log)
	return m
}

// listenAddr is the address to listen on, for errors.
func (c Config) listenAddr() string { return net.JoinHostPort(c.BindAddr, fmt.Sprint(c.BindPort)) }
