package vswitch

import (
	"encoding/binary"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"
)

// maxDelayedPackets is how many packets one link may delay at a time.
const maxDelayedPackets = 4096

// Device is the network device of a namespace. Each Read and Write transfers one whole packet.
type Device io.ReadWriteCloser

// Rule says what happens to the packets of a link. The zero Rule is a healthy link.
type Rule struct {
	Cut       bool
	Delay     time.Duration
	Jitter    time.Duration // the maximum extra delay, uniformly distributed
	Loss      float64       // 0 to 1
	Duplicate float64       // 0 to 1
	Reorder   float64       // the share of packets that is delayed by a further Delay+Jitter+5 ms
	Rate      int64         // bytes per second; 0 is no limit
}

// Traffic counts packets.
type Traffic struct {
	Passed     uint64
	Cut        uint64
	Lost       uint64
	Delayed    uint64
	Duplicated uint64
	Reordered  uint64
}

// numClasses is the number of port classes. Each class is one bit of a mask.
const numClasses = 8

// Config says how to make a switch.
type Config struct {
	Seed uint64
	// Ports maps a port to its class, which is a single bit. All other traffic has the class Other.
	Ports map[uint16]uint8
	Other uint8
}

// Switch forwards packets between the devices attached to it. All methods may
// be called from any goroutine.
type Switch struct {
	cfg     Config
	delayed *delayQueue
	wg      sync.WaitGroup
	mu      sync.Mutex // held while the table is replaced; readers do not need it
	ports   atomic.Pointer[forwardingTable]
}

// forwardingTable is an immutable snapshot of the switch's ports.
type forwardingTable struct {
	ports       []*port
	indexByAddr map[netip.Addr]int
	indexByName map[string]int
}

type port struct {
	name string
	dev  Device
	to   []*link // indexed by destination port; nil for the port itself
}

// link is one direction between two ports.
type link struct {
	rules    [numClasses]atomic.Pointer[Rule]
	rng      *rand.Rand // used only by the goroutine that reads the source device
	nextSend time.Time  // when the rate limit allows the next packet; same goroutine
	queued   atomic.Int64

	passed, cut, lost, delayed, duplicated, reordered atomic.Uint64
}

// New returns a switch without ports. The caller must close it.
func New(cfg Config) *Switch {
	s := &Switch{cfg: cfg, delayed: newDelayQueue()}
	s.ports.Store(&forwardingTable{indexByAddr: map[netip.Addr]int{}, indexByName: map[string]int{}})
	s.wg.Go(s.delayed.run)
	return s
}

// Attach adds a port and starts to forward its packets. Close closes the device.
func (s *Switch) Attach(name string, ip netip.Addr, dev Device) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	old := s.ports.Load()
	if _, twice := old.indexByName[name]; twice {
		return fmt.Errorf("cannot attach %s twice", name)
	}
	if _, twice := old.indexByAddr[ip]; twice {
		return fmt.Errorf("cannot attach %s: another port has the address %s", name, ip)
	}
	me := len(old.ports)
	next := &forwardingTable{indexByAddr: map[netip.Addr]int{ip: me}, indexByName: map[string]int{name: me}}
	for i, p := range old.ports {
		grown := &port{p.name, p.dev, append(p.to[:i:i], p.to[i:]...)}
		grown.to = append(grown.to, s.newLink(i, me))
		next.ports = append(next.ports, grown)
		next.indexByName[p.name] = i
	}
	maps.Copy(next.indexByAddr, old.indexByAddr)
	mine := &port{name: name, dev: dev}
	for i := range old.ports {
		mine.to = append(mine.to, s.newLink(me, i))
	}
	mine.to = append(mine.to, nil)
	next.ports = append(next.ports, mine)
	s.ports.Store(next)
	s.wg.Go(func() { s.forwardPackets(me, dev) })
	return nil
}

// Readdress changes the addresses of several ports atomically.
func (s *Switch) Readdress(to map[string]netip.Addr) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	old := s.ports.Load()
	next := &forwardingTable{ports: old.ports, indexByName: old.indexByName, indexByAddr: make(map[netip.Addr]int)}
	for addr, i := range old.indexByAddr {
		if _, moves := to[old.ports[i].name]; !moves {
			next.indexByAddr[addr] = i
		}
	}
	for name, addr := range to {
		i, ok := old.indexByName[name]
		if _, twice := next.indexByAddr[addr]; !ok || twice {
			return fmt.Errorf("cannot give %s to %s: there is no such port, or another one has the address", addr, name)
		}
		next.indexByAddr[addr] = i
	}
	s.ports.Store(next)
	return nil
}

func (s *Switch) newLink(from, to int) *link {
	return &link{rng: rand.New(rand.NewPCG(s.cfg.Seed, uint64(from)<<32|uint64(to)))}
}

// forwardPackets forwards the packets of one device until it is closed.
func (s *Switch) forwardPackets(from int, dev Device) {
	buf := make([]byte, 1<<16)
	for {
		n, err := dev.Read(buf)
		if err != nil {
			return
		}
		h, ok := parseIPv4Header(buf[:n])
		if !ok {
			continue
		}
		t := s.ports.Load()
		if to, known := t.indexByAddr[h.dst]; known && to != from {
			s.applyRule(t.ports[from].to[to], t.ports[to].dev, s.classIndexOf(h), buf[:n])
		}
	}
}

// packetHeader holds the fields of a packet that forwarding needs.
type packetHeader struct {
	dst   netip.Addr
	ports [2]uint16 // source and destination; zero if it has none
}

// parseIPv4Header reports false if packet is not IPv4. Only the first fragment of a packet carries
// ports.
func parseIPv4Header(packet []byte) (packetHeader, bool) {
	const minimum = 20
	if len(packet) < minimum || packet[0]>>4 != 4 {
		return packetHeader{}, false
	}
	h := packetHeader{dst: netip.AddrFrom4([4]byte(packet[16:20]))}
	size := int(packet[0]&0x0f) * 4
	proto, fragment := packet[9], binary.BigEndian.Uint16(packet[6:8])&0x1fff
	if (proto == 6 || proto == 17) && fragment == 0 && size >= minimum && len(packet) >= size+4 {
		h.ports[0] = binary.BigEndian.Uint16(packet[size:])
		h.ports[1] = binary.BigEndian.Uint16(packet[size+2:])
	}
	return h, true
}

// classIndexOf returns the bit index of the class of a packet's ports.
func (s *Switch) classIndexOf(h packetHeader) int {
	for _, p := range h.ports {
		if bit, known := s.cfg.Ports[p]; known && p != 0 {
			return bitIndex(bit)
		}
	}
	return bitIndex(s.cfg.Other)
}

func bitIndex(bit uint8) int {
	for i := range numClasses {
		if bit&(1<<i) != 0 {
			return i
		}
	}
	return 0
}

// applyRule drops, duplicates or sends a packet, as the link's rule says. If the device refuses the
// packet, it is lost, as with a full queue.
func (s *Switch) applyRule(l *link, dev Device, class int, packet []byte) {
	r := l.rules[class].Load()
	if r == nil {
		l.passed.Add(1)
		_, _ = dev.Write(packet)
		return
	}
	if r.Cut {
		l.cut.Add(1)
		return
	}
	if r.Loss > 0 && l.rng.Float64() < r.Loss {
		l.lost.Add(1)
		return
	}
	copies := 1
	if r.Duplicate > 0 && l.rng.Float64() < r.Duplicate {
		l.duplicated.Add(1)
		copies = 2
	}
	for range copies {
		s.sendOrDelay(l, dev, r, packet)
	}
}

// sendOrDelay writes a packet to dev, after the delay that the rule requires, if any.
func (s *Switch) sendOrDelay(l *link, dev Device, r *Rule, packet []byte) {
	now := time.Now()
	due := now.Add(r.Delay)
	if r.Jitter > 0 {
		due = due.Add(time.Duration(l.rng.Int64N(int64(r.Jitter) + 1)))
	}
	if r.Reorder > 0 && l.rng.Float64() < r.Reorder {
		l.reordered.Add(1)
		due = due.Add(r.Delay + r.Jitter + 5*time.Millisecond)
	}
	if r.Rate > 0 {
		if l.nextSend.Before(now) {
			l.nextSend = now
		}
		l.nextSend = l.nextSend.Add(time.Duration(int64(len(packet)) * int64(time.Second) / r.Rate))
		due = due.Add(l.nextSend.Sub(now))
	}
	if !due.After(now) && l.queued.Load() == 0 {
		l.passed.Add(1)
		_, _ = dev.Write(packet)
		return
	}
	if l.queued.Add(1) > maxDelayedPackets {
		l.queued.Add(-1)
		l.lost.Add(1)
		return
	}
	l.delayed.Add(1)
	s.delayed.schedule(due, func(p []byte) {
		l.queued.Add(-1)
		l.passed.Add(1)
		_, _ = dev.Write(p)
	}, append([]byte(nil), packet...))
}

// Set sets the rule of a directed link for the classes in mask.
func (s *Switch) Set(from, to string, mask uint8, rule Rule) error {
	l, err := s.findLink(from, to)
	if err != nil {
		return err
	}
	for i := range numClasses {
		if mask&(1<<i) == 0 {
			continue
		}
		if rule == (Rule{}) {
			l.rules[i].Store(nil)
		} else {
			l.rules[i].Store(&rule)
		}
	}
	return nil
}

func (s *Switch) findLink(from, to string) (*link, error) {
	t := s.ports.Load()
	i, ok := t.indexByName[from]
	j, ok2 := t.indexByName[to]
	if !ok || !ok2 || i == j {
		return nil, fmt.Errorf("there is no link from %q to %q", from, to)
	}
	return t.ports[i].to[j], nil
}

// Heal removes all rules.
func (s *Switch) Heal() {
	for _, l := range s.allLinks() {
		for i := range numClasses {
			l.rules[i].Store(nil)
		}
	}
}

func (s *Switch) allLinks() []*link {
	var all []*link
	for _, p := range s.ports.Load().ports {
		for _, l := range p.to {
			if l != nil {
				all = append(all, l)
			}
		}
	}
	return all
}

// Traffic returns the counters of a directed link, or the sum over all links if both names are empty.
func (s *Switch) Traffic(from, to string) (Traffic, error) {
	links := s.allLinks()
	if from != "" || to != "" {
		l, err := s.findLink(from, to)
		if err != nil {
			return Traffic{}, err
		}
		links = []*link{l}
	}
	var sum Traffic
	for _, l := range links {
		sum.Passed += l.passed.Load()
		sum.Cut += l.cut.Load()
		sum.Lost += l.lost.Load()
		sum.Delayed += l.delayed.Load()
		sum.Duplicated += l.duplicated.Load()
		sum.Reordered += l.reordered.Load()
	}
	return sum, nil
}

// Close closes all devices and waits until forwarding has stopped. Delayed packets are discarded.
func (s *Switch) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.ports.Load().ports {
		p.dev.Close()
	}
	s.delayed.close()
	s.wg.Wait()
}
