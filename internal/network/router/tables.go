//go:build linux

package router

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"github.com/google/nftables"
	nlsocket "github.com/mdlayher/netlink"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// Tables is the content of the router's sets.
type Tables struct {
	// Declared has the ports of service addresses that the relay serves.
	Declared []Port
	// Targets has the instance that gets all other ports of a service address.
	Targets map[netip.Addr]netip.Addr
	// Local has the containers of this node, and Remote those of other nodes. Containers of one group reach each other.
	Local, Remote []Attachment
	// Exclusive has the local containers that only the relay may connect to.
	Exclusive []netip.Addr
	// Separation keeps the containers of one group apart if they share no network.
	Separation netmap.Separation
}

// Port is a TCP or UDP port of a service address.
type Port struct {
	Addr  netip.AddrPort
	IsUDP bool
}

// elements is the content of one set, in the kernel's form. The values are empty unless the set is a map.
type elements map[string]string

// encode returns the content of all sets, but leaves linksSet empty.
func (t *Tables) encode() map[string]elements {
	sets := make(map[string]elements)
	for _, name := range setNames {
		sets[name] = make(elements)
	}
	for _, p := range t.Declared {
		protocol := byte(unix.IPPROTO_TCP)
		if p.IsUDP {
			protocol = unix.IPPROTO_UDP
		}
		key := binary.BigEndian.AppendUint16(append(p.Addr.Addr().AsSlice(), protocol, 0, 0, 0), p.Addr.Port())
		sets[declaredSet][string(append(key, 0, 0))] = ""
	}
	for service, instance := range t.Targets {
		sets[targetsSet][string(service.AsSlice())] = string(instance.AsSlice())
	}
	for _, a := range slices.Concat(t.Local, t.Remote) {
		sets[membersSet][encodeNumber(a.Group)+string(a.Addr.AsSlice())] = ""
	}
	for _, a := range t.Local {
		sets[selfSet][string(slices.Repeat(a.Addr.AsSlice(), 2))] = ""
	}
	for _, addr := range t.Exclusive {
		sets[exclusiveSet][string(addr.AsSlice())] = ""
	}
	for addr, class := range t.Separation.Classes {
		sets[classesSet][string(addr.AsSlice())] = encodeNumber(class)
	}
	for _, addr := range t.Separation.Internal {
		sets[internalSet][string(addr.AsSlice())] = ""
	}
	return sets
}

func encodeLinks(links [][2]uint32) elements {
	set := make(elements, len(links))
	for _, link := range links {
		set[encodeNumber(link[0])+encodeNumber(link[1])] = ""
	}
	return set
}

func encodeNumber(n uint32) string { return string(binary.NativeEndian.AppendUint32(nil, n)) }

// Apply replaces the content of the sets. It sends only the differences. The caller must not change t.Separation afterwards.
func (r *Router) Apply(t *Tables) error {
	previous, next := r.applied, t.encode()
	moved := make(map[string]bool) // the service addresses that lead elsewhere now
	var err error
	for _, name := range setNames {
		if name == linksSet { // it can be far larger than the others, and seldom changes
			if previous != nil && slices.Equal(t.Separation.Links, r.appliedLinks) {
				next[name] = previous[name]
				continue
			}
			next[name] = encodeLinks(t.Separation.Links)
		}
		if previous == nil {
			r.nft.FlushSet(setNamed(name))
		}
		removed, added := missingIn(next[name], previous[name]), missingIn(previous[name], next[name])
		for i := range removed {
			removed[i].Val = nil
		}
		err = errors.Join(err, sendInChunks(name, removed, r.nft.SetDeleteElements), sendInChunks(name, added, r.nft.SetAddElements))
		if name == declaredSet || name == targetsSet {
			for _, e := range slices.Concat(removed, added) {
				moved[string(e.Key[:4])] = true
			}
		}
	}
	r.applied = nil
	if err = errors.Join(err, r.nft.Flush()); err != nil {
		return fmt.Errorf("cannot update the router's sets: %w", err)
	}
	r.applied, r.appliedLinks = next, t.Separation.Links
	if len(moved) == 0 {
		return nil
	}
	// A client that keeps sending UDP would otherwise stay with the previous instance for ever. So would a TCP client that
	// repeats its first packet, because that instance's node does not answer.
	return forgetFlows(r.links, func(f *netlink.ConntrackFlow) bool {
		return (f.Forward.Protocol == unix.IPPROTO_UDP || isConnecting(f)) && moved[string(f.Forward.DstIP.To4())]
	})
}

// isConnecting reports whether f is a TCP connection whose server has not answered yet.
func isConnecting(f *netlink.ConntrackFlow) bool {
	tcp, isTCP := f.ProtoInfo.(*netlink.ProtoInfoTCP)
	return isTCP && tcp.State == nl.TCP_CONNTRACK_SYN_SENT
}

// Add adds to the sets, and removes nothing. It is for an agent that does not know yet what its predecessor has put there.
func (r *Router) Add(t *Tables) (err error) {
	sets := t.encode()
	sets[linksSet] = encodeLinks(t.Separation.Links)
	for name, content := range sets {
		err = errors.Join(err, sendInChunks(name, missingIn(nil, content), r.nft.SetAddElements))
	}
	r.applied = nil
	return errors.Join(err, r.nft.Flush())
}

// missingIn returns the elements of from that set lacks, or has with another value.
func missingIn(set, from elements) (missing []nftables.SetElement) {
	for key, value := range from {
		if other, has := set[key]; !has || other != value {
			missing = append(missing, nftables.SetElement{Key: []byte(key), Val: []byte(value)})
		}
	}
	return missing
}

// sendInChunks adds messages to the next transaction. One message has room for 64 KiB of elements.
func sendInChunks(set string, all []nftables.SetElement, send func(*nftables.Set, []nftables.SetElement) error) (err error) {
	const chunkSize = 1000
	for chunk := range slices.Chunk(all, chunkSize) {
		err = errors.Join(err, send(setNamed(set), chunk))
	}
	return err
}

// enlargeBuffers makes room for a transaction that fills the sets of a large cluster. The size is only a limit.
func enlargeBuffers(conn *nlsocket.Conn) error {
	const size = 16 << 20
	return errors.Join(conn.SetWriteBuffer(size), conn.SetReadBuffer(size))
}
