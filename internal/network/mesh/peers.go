//go:build linux

package mesh

import (
	"context"
	"crypto/sha256"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"golang.zx2c4.com/wireguard/wgctrl/wgtypes"

	"github.com/selfware/selfware/internal/network/router"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// This file configures WireGuard's keys and peers, and finds the peers that cannot be reached.

const (
	// keepalive also makes WireGuard start a handshake as soon as it has a new peer, or its interface comes up.
	keepalive = 25 * time.Second
	// maxSilence is after how long without a packet a peer counts as unreachable. WireGuard itself answers a ping within 10 s.
	maxSilence     = 20 * time.Second
	resolveTimeout = 2 * time.Second
	discardPort    = 9
)

// Key is a private key for WireGuard.
type Key wgtypes.Key

// DeriveKey returns the key that belongs to the given secrets, so that it need not be stored.
func DeriveKey(secrets ...[]byte) Key {
	key := sha256.Sum256(slices.Concat([]byte("selfware mesh key\n"), slices.Concat(secrets...)))
	key[0] &= 248 // as WireGuard does with each private key
	key[31] = key[31]&127 | 64
	return key
}

// Public returns the value of netmap.Neighbor.Key.
func (k Key) Public() string { return wgtypes.Key(k).PublicKey().String() }

// peer is a peer that this agent has configured.
type peer struct {
	netmap.Peer
	received int64     // bytes, as of the last Ping
	heardAt  time.Time // when that number last grew
}

// configureDevice sends WireGuard the differences between its state and c, so that open tunnels stay as they are.
func (m *Mesh) configureDevice(name string, c *Config) error {
	device, err := m.client.Device(name)
	if err != nil {
		return err
	}
	var change wgtypes.Config
	if device.PrivateKey != wgtypes.Key(c.Key) {
		change.PrivateKey = new(wgtypes.Key(c.Key))
	}
	m.port = device.ListenPort
	if device.PrivateKey == (wgtypes.Key{}) || m.port == 0 || c.Port != 0 && m.port != c.Port && findFreePort(c.Port) != 0 {
		m.port = choosePort(c.Port)
		change.ListenPort = &m.port
	}
	var next map[string]*peer
	change.Peers, next = m.planPeers(device.Peers, c.Peers)
	if change.PrivateKey != nil || change.ListenPort != nil || len(change.Peers) > 0 {
		if err := m.client.ConfigureDevice(name, change); err != nil {
			return err
		}
	}
	m.peers = next
	return nil
}

// choosePort returns the preferred UDP port if it is free, and otherwise any free port.
func choosePort(preferred int) int {
	if port := findFreePort(preferred); port != 0 {
		return port
	}
	return findFreePort(0)
}

// findFreePort binds a UDP port for a moment, as WireGuard would, and returns its number. It returns 0 if the port is taken.
func findFreePort(port int) int {
	conn, err := net.ListenUDP("udp", &net.UDPAddr{Port: port})
	if err != nil {
		return 0
	}
	defer conn.Close()
	return conn.LocalAddr().(*net.UDPAddr).Port
}

// planPeers returns the changes that turn the existing peers into the wanted peers, and the next value of m.peers.
func (m *Mesh) planPeers(existing []wgtypes.Peer, wanted []netmap.Peer) (changes []wgtypes.PeerConfig, next map[string]*peer) {
	next = make(map[string]*peer, len(wanted))
	exists := make(map[string]bool, len(existing))
	for _, p := range existing {
		exists[p.PublicKey.String()] = true
	}
	for _, p := range wanted {
		key, err := wgtypes.ParseKey(p.Key)
		known := m.peers[p.Key]
		switch {
		case err != nil || next[p.Key] != nil:
		case known != nil && known.Peer == p && exists[p.Key]:
			next[p.Key] = known
		default:
			next[p.Key] = &peer{Peer: p, heardAt: time.Now()}
			changes = append(changes, wgtypes.PeerConfig{
				PublicKey: key, Endpoint: resolveEndpoint(p.Endpoint), PersistentKeepaliveInterval: new(keepalive),
				ReplaceAllowedIPs: true, AllowedIPs: []net.IPNet{*router.IPNetOf(p.Block)},
			})
		}
	}
	for _, p := range existing {
		if next[p.PublicKey.String()] == nil {
			changes = append(changes, wgtypes.PeerConfig{PublicKey: p.PublicKey, Remove: true})
		}
	}
	return changes, next
}

// resolveEndpoint returns nil if the endpoint has no address. WireGuard then waits for a packet from the peer.
func resolveEndpoint(endpoint string) *net.UDPAddr {
	ctx, cancel := context.WithTimeout(context.Background(), resolveTimeout)
	defer cancel()
	host, digits, _ := net.SplitHostPort(endpoint)
	port, _ := strconv.ParseUint(digits, 10, 16)
	addrs, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	if len(addrs) == 0 || port == 0 {
		return nil
	}
	return net.UDPAddrFromAddrPort(netip.AddrPortFrom(addrs[0].Unmap(), uint16(port)))
}

// Ping sends a packet to each peer, and returns the peers from which nothing has arrived for a while. Call it every few seconds.
func (m *Mesh) Ping() (unreachable []netmap.Peer) {
	link, err := m.links.LinkByName(interfaceName)
	if err != nil || m.client == nil {
		return nil
	}
	device, err := m.client.Device(m.deviceName(link))
	if err != nil {
		return nil
	}
	for _, state := range device.Peers {
		p := m.peers[state.PublicKey.String()]
		if p == nil {
			continue
		}
		if state.ReceiveBytes != p.received {
			p.received, p.heardAt = state.ReceiveBytes, time.Now()
		}
		if time.Since(p.heardAt) > maxSilence {
			unreachable = append(unreachable, p.Peer)
		}
		_, _ = m.pings.WriteToUDPAddrPort([]byte{0}, netip.AddrPortFrom(netmap.RouterOf(p.Block), discardPort)) // a loss shows as silence
	}
	slices.SortFunc(unreachable, func(a, b netmap.Peer) int { return a.Block.Addr().Compare(b.Block.Addr()) })
	return unreachable
}
