//go:build linux

package mesh

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
	"golang.zx2c4.com/wireguard/wgctrl"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/network/router"
	"github.com/selfware/selfware/internal/wire/netmap"
)

const (
	// interfaceName is the name of the interface in the router, to which the router's rules refer.
	interfaceName = "mesh"
	// socketFolder is where wireguard-go has the socket through which it is configured.
	socketFolder = "/var/run/wireguard/"
	// maxProgramWait limits the wait for wireguard-go to start or exit.
	maxProgramWait      = 10 * time.Second
	programPollInterval = 5 * time.Millisecond
)

// ErrNoWireGuard means that this machine cannot create the interface.
var ErrNoWireGuard = errors.New("its kernel has no WireGuard, and wireguard-go is not installed; install the package wireguard-go")

// HasWireGuard reports whether this machine can create the interface. The kernel may load its module to answer.
func HasWireGuard() bool {
	if _, err := exec.LookPath("wireguard-go"); err == nil {
		return true
	}
	_, err := netlink.GenlFamilyGet(unix.WG_GENL_NAME)
	return err == nil
}

// Program runs wireguard-go as a process that outlives the agent. Its methods do not block.
type Program interface {
	Start(argv []string) error
	Runs() bool
	Kill()
}

// Config is the wanted state of the mesh.
type Config struct {
	// Range is the cluster's range, and Block this node's part of it.
	Range, Block netip.Prefix
	Key          Key
	// Port is the preferred UDP port, or 0.
	Port  int
	Peers []netmap.Peer
}

// Mesh is the WireGuard interface of a router. Its methods must not be called concurrently.
type Mesh struct {
	namespace *os.File
	program   Program
	// machineName is the name that the interface has while it is on the machine. wireguard-go keeps it for its socket.
	machineName string
	links       *netlink.Handle
	client      *wgctrl.Client
	pings       *net.UDPConn
	port        int
	peers       map[string]*peer // by public key
}

// Open prepares the mesh of a router, and changes nothing yet. routerID must be unique on the machine, and have at most
// eight characters. The caller keeps ownership of namespace.
func Open(namespace *os.File, routerID string, program Program) (*Mesh, error) {
	m := &Mesh{namespace: namespace, program: program, machineName: "swmesh" + routerID, peers: make(map[string]*peer)}
	err := netns.Within(namespace, func() (err error) {
		if m.links, err = netlink.NewHandle(unix.NETLINK_ROUTE); err != nil {
			return err
		}
		m.pings, err = net.ListenUDP("udp4", nil)
		return err
	})
	if err != nil {
		m.Close()
		return nil, err
	}
	return m, nil
}

// Port returns the UDP port on which the mesh listens, or 0 before the first Apply.
func (m *Mesh) Port() int { return m.port }

// Close releases this process's sockets, and changes nothing.
func (m *Mesh) Close() {
	if m.links != nil {
		m.links.Close()
	}
	if m.client != nil {
		m.client.Close()
	}
	if m.pings != nil {
		m.pings.Close()
	}
}

// Remove deletes the interface, which frees its UDP port, and then closes m.
func (m *Mesh) Remove() {
	if link, err := m.links.LinkByName(interfaceName); err == nil {
		_ = m.links.LinkDel(link) // otherwise it ends with the router
	}
	m.program.Kill()
	os.Remove(m.socketPath())
	m.Close()
}

func (m *Mesh) socketPath() string { return socketFolder + m.machineName + ".sock" }

// Apply creates the interface if it is missing, and makes it match c.
func (m *Mesh) Apply(c *Config) error {
	link, err := m.links.LinkByName(interfaceName)
	if err != nil {
		if link, err = m.createInterface(); err != nil {
			return err
		}
	}
	if m.client == nil { // only now, because the first interface may have loaded the kernel's module
		err = netns.Within(m.namespace, func() (err error) {
			m.client, err = wgctrl.New()
			return err
		})
	}
	if err == nil {
		err = m.configureDevice(m.deviceName(link), c)
	}
	if err == nil {
		err = m.configureLink(link, c)
	}
	if err != nil {
		return fmt.Errorf("cannot configure WireGuard: %w", err)
	}
	return nil
}

// deviceName returns the name by which package wgctrl finds the interface.
func (m *Mesh) deviceName(link netlink.Link) string {
	if link.Type() == "wireguard" {
		return interfaceName
	}
	return m.machineName
}

// createInterface creates the interface on the machine, and moves it into the router.
func (m *Mesh) createInterface() (netlink.Link, error) {
	attrs := netlink.NewLinkAttrs()
	attrs.Name, attrs.Namespace = interfaceName, netlink.NsFd(m.namespace.Fd())
	// The kernel keeps the UDP socket in the namespace from which the request comes.
	if netlink.LinkAdd(&netlink.Wireguard{LinkAttrs: attrs}) != nil {
		if err := m.startProgram(); err != nil {
			m.program.Kill()
			return nil, err
		}
	}
	return m.links.LinkByName(interfaceName)
}

func (m *Mesh) startProgram() error {
	path, err := exec.LookPath("wireguard-go")
	if err != nil {
		return ErrNoWireGuard
	}
	m.program.Kill() // an earlier agent may have exited in the middle of this function
	waitUntil(func() bool { return !m.program.Runs() })
	os.Remove(m.socketPath())
	if err := m.program.Start([]string{path, "--foreground", m.machineName}); err != nil {
		return fmt.Errorf("cannot start wireguard-go: %w", err)
	}
	waitUntil(func() bool {
		conn, err := net.Dial("unix", m.socketPath()) // the socket exists a moment before it listens
		if err == nil {
			conn.Close()
		}
		return err == nil || !m.program.Runs()
	})
	link, err := netlink.LinkByName(m.machineName)
	if err != nil {
		return errors.New("wireguard-go has not created its interface; see the node's log")
	}
	if err := netlink.LinkSetNsFd(link, int(m.namespace.Fd())); err != nil {
		return fmt.Errorf("cannot move the interface of wireguard-go: %w", err)
	}
	if link, err = m.links.LinkByName(m.machineName); err != nil {
		return err
	}
	return m.links.LinkSetName(link, interfaceName)
}

func waitUntil(isDone func() bool) {
	ctx, cancel := context.WithTimeout(context.Background(), maxProgramWait)
	defer cancel()
	for !isDone() && wait.Sleep(ctx, programPollInterval) {
	}
}

// configureLink gives the interface the router's address. The prefix of that address routes the whole range to the mesh.
func (m *Mesh) configureLink(link netlink.Link, c *Config) error {
	want := router.IPNetOf(netip.PrefixFrom(netmap.RouterOf(c.Block), c.Range.Bits()))
	existing, err := m.links.AddrList(link, netlink.FAMILY_V4)
	isSet := false
	for _, addr := range existing {
		if addr.IPNet.String() == want.String() {
			isSet = true
		} else {
			err = errors.Join(err, m.links.AddrDel(link, &addr))
		}
	}
	if !isSet {
		err = errors.Join(err, m.links.AddrAdd(link, &netlink.Addr{IPNet: want}))
	}
	if link.Attrs().Flags&net.FlagUp == 0 {
		err = errors.Join(err, m.links.LinkSetMTU(link, netmap.MeshMTU), m.links.LinkSetUp(link))
	}
	return err
}
