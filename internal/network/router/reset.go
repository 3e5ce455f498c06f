//go:build linux

package router

import (
	"encoding/binary"
	"errors"
	"net"
	"net/netip"
	"slices"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// This file resets the TCP connections between this node's containers and the containers of a lost node. A program that only
// waits for data would otherwise never notice the loss. Only the router knows to which instance a service address has led.

// Connection is a TCP connection with the addresses that its socket has inside a container.
type Connection struct{ Local, Remote netip.AddrPort }

// ConnectionsWith returns the connections whose other end is in one of the blocks, by the address of the local container.
func (r *Router) ConnectionsWith(blocks []netip.Prefix) (map[netip.Addr]map[Connection]bool, error) {
	flows, err := r.links.ConntrackTableList(netlink.ConntrackTable, unix.AF_INET)
	if err != nil && !errors.Is(err, netlink.ErrDumpInterrupted) {
		return nil, err
	}
	found := make(map[netip.Addr]map[Connection]bool)
	for _, f := range flows {
		client, server := connectionOf(f.Forward), connectionOf(f.Reverse)
		for _, ends := range [][2]Connection{{client, server}, {server, client}} {
			own, other := ends[0].Local.Addr(), ends[1].Local.Addr()
			if f.Forward.Protocol != unix.IPPROTO_TCP || !slices.ContainsFunc(blocks, func(b netip.Prefix) bool { return b.Contains(other) }) {
				continue
			}
			if found[own] == nil {
				found[own] = make(map[Connection]bool)
			}
			found[own][ends[0]] = true
		}
	}
	return found, nil
}

// connectionOf returns the socket that sends one direction of a tracked connection.
func connectionOf(t netlink.IPTuple) Connection {
	return Connection{addrPortOf(t.SrcIP, t.SrcPort), addrPortOf(t.DstIP, t.DstPort)}
}

func addrPortOf(ip net.IP, port uint16) netip.AddrPort {
	addr, _ := netip.AddrFromSlice(ip)
	return netip.AddrPortFrom(addr.Unmap(), port)
}

// ResetConnections aborts connections in the thread's network namespace, as `ss --kill` does. It skips connections that the
// other end has closed, because their programs may have yet to read the last data.
func ResetConnections(connections map[Connection]bool) error {
	waitingStates := []uint8{netlink.TCP_SYN_SENT, netlink.TCP_ESTABLISHED, netlink.TCP_FIN_WAIT1, netlink.TCP_FIN_WAIT2}
	sockets, err := netlink.SocketDiagTCP(unix.AF_INET)
	dualStack, _ := netlink.SocketDiagTCP(unix.AF_INET6) // the kernel may have no IPv6
	for _, s := range append(sockets, dualStack...) {
		c := Connection{addrPortOf(s.ID.Source, s.ID.SourcePort), addrPortOf(s.ID.Destination, s.ID.DestinationPort)}
		hasProgram := s.INode != 0
		if !connections[c] || !hasProgram || !slices.Contains(waitingStates, s.State) {
			continue
		}
		if failed := destroySocket(c, s.ID); failed != nil && !errors.Is(failed, unix.ENOENT) {
			err = failed
		}
	}
	return err
}

// destroyRequest is inet_diag_req_v2 of sock_diag(7).
type destroyRequest struct {
	Family, Protocol, _, _ uint8
	_                      uint32
	LocalPort, RemotePort  [2]byte
	LocalIP, RemoteIP      [16]byte
	Interface              uint32
	Cookie                 [2]uint32
}

// destroySocket sends the socket's cookie too. Without it, the kernel would close the port's listener if the connection has
// just ended.
func destroySocket(c Connection, id netlink.SocketID) error {
	body := destroyRequest{Family: unix.AF_INET, Protocol: unix.IPPROTO_TCP, Interface: id.Interface, Cookie: id.Cookie}
	binary.BigEndian.PutUint16(body.LocalPort[:], c.Local.Port())
	binary.BigEndian.PutUint16(body.RemotePort[:], c.Remote.Port())
	copy(body.LocalIP[:], c.Local.Addr().AsSlice())
	copy(body.RemoteIP[:], c.Remote.Addr().AsSlice())
	data, _ := binary.Append(nil, binary.NativeEndian, body) // it has a fixed size
	request := nl.NewNetlinkRequest(nl.SOCK_DESTROY, unix.NLM_F_ACK)
	request.AddRawData(data)
	_, err := request.Execute(unix.NETLINK_INET_DIAG, 0)
	return err
}
