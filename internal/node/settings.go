package node

import (
	"cmp"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// Format is the version of the data dir that this build reads and writes.
const Format = 1

// Ports of a node, all on its bind address.
const (
	GossipPort  = 7400
	ClusterPort = 7401
	APIPort     = 7402
)

// Options configure a new node in Init and Join. A zero value selects the default.
type Options struct {
	// Name is the name of the node. The default is the host name.
	Name string
	// Bind is the IP to listen on. The default is 127.0.0.1 or, for Join, the address from which this
	// machine reaches the other node.
	//
	// Advertise is the IP or DNS name that other nodes use. The default is Bind or, if Bind is 0.0.0.0
	// or ::, an address that is determined at each start.
	Bind, Advertise string
	// Profile is the set of timeouts: patient, lan, cloud, fast or wan. The default is patient.
	Profile string
	Labels  map[string]string
	// CPU, in thousandths of a core, and Memory, in bytes, are what children can reserve. The default is
	// the capacity of the machine.
	CPU, Memory int64
	// Port is the gossip port. The default is 7400. The next three ports are the cluster port, the API port and the relay
	// port.
	Port int
	// Store is the folder for shipped files and volumes. The default is the data dir's path with ".store" added.
	Store string
	// ContainerRange is the range of addresses for the containers of a new cluster, such as 10.208.0.0/12. Only Init uses it.
	// By default the cluster chooses a range when its first container starts.
	ContainerRange string
}

// Settings is the content of node.json. docs/reference/settings.md is generated from the comments on its
// fields.
type Settings struct {
	Format    int    `json:"format"`    // format version of the data dir
	ID        string `json:"id"`        // id of the node; an id is never reused
	Name      string `json:"name"`      // name of the node, unique in the cluster
	ClusterID string `json:"cluster"`   // id of the cluster
	Bootstrap bool   `json:"bootstrap"` // whether this is the first node of the cluster
	Bind      string `json:"bind"`      // IP address to listen on
	// IP address or DNS name at which other nodes reach this node.
	Advertise string `json:"advertise,omitempty"`
	// Gossip port (TCP and UDP). The next three ports are the cluster port (TCP), the API port and the relay port (TCP and UDP).
	Port int `json:"port"`
	// Timeout profile, the same on all nodes: `patient` (rented machines), `lan` (your own hardware), `cloud`, `fast` (an idle
	// local network) or `wan` (several sites).
	Profile gossip.Profile `json:"profile"`
	// Labels of the node, which a tree file can require with `needs`.
	Labels map[string]string `json:"labels,omitempty"`
	CPU    int64             `json:"cpu,omitempty"`    // CPU that children can reserve, in thousandths of a core
	Memory int64             `json:"memory,omitempty"` // memory that children can reserve, in bytes
	// Gossip addresses (host:port) of other nodes, through which this node finds the cluster.
	Seeds []string `json:"seeds,omitempty"`
	// Folder for shipped files and volumes, as an absolute path. The default is the data dir's path with `.store`
	// added.
	Store string `json:"store,omitempty"`
	// Range of addresses for containers, from `init --container-range`. It has no effect once the cluster has a range; use
	// `selfware-node network` then.
	ContainerRange string `json:"container_range,omitempty"`
}

// Socket returns the path of the API's unix socket in a data dir.
func Socket(dir string) string { return filepath.Join(dir, "api.sock") }

// addrAtPortOffset returns host:port for the gossip port (offset 0), the cluster port (1) or the API
// port (2).
func (s Settings) addrAtPortOffset(host string, offset int) string {
	return net.JoinHostPort(host, strconv.Itoa(s.Port+offset))
}

func (o Options) newSettings() (Settings, error) {
	s := Settings{
		Format: Format, Name: o.Name, Bind: o.Bind, Advertise: o.Advertise, Port: o.Port,
		Labels: o.Labels, CPU: o.CPU, Memory: o.Memory, Store: o.Store, ContainerRange: o.ContainerRange,
	}
	if s.Name == "" {
		s.Name, _ = os.Hostname()
	}
	s.Bind = cmp.Or(s.Bind, "127.0.0.1")
	s.Port = cmp.Or(s.Port, GossipPort)
	profile, err := gossip.ParseProfile(o.Profile)
	s.Profile = profile
	// A host may be called web1.example.com, but gossip uses dots to separate the parts of its member
	// names.
	s.ID = strings.ReplaceAll(s.Name, ".", "-") + "-" + randomHex(4) // package decide recognizes a replaced node by this form
	return s, errors.Join(err, s.validate())
}

// validate returns a settingError for the first value that cannot be used.
func (s Settings) validate() error {
	switch {
	case !isValidName(s.Name) || strings.Trim(s.Name, ".") == "" || len(s.Name) > 48:
		return settingError{"name", fmt.Errorf("cannot use the name %q: a name has 1 to 48 letters, digits, '-', '_' and '.', and not only dots; choose another with --name", s.Name)}
	case net.ParseIP(s.Bind) == nil:
		return settingError{"bind", fmt.Errorf("cannot bind to %q: give an IP address of this machine%s", s.Bind, exampleAddressHint())}
	case s.Port < 1 || s.Port > 65533:
		return settingError{"port", fmt.Errorf("cannot use port %d: it must be between 1 and 65533", s.Port)}
	case s.Store != "" && !filepath.IsAbs(s.Store):
		return settingError{"store", fmt.Errorf("cannot use the store %q: it must be an absolute path", s.Store)}
	}
	if _, err := netmap.ParseRange(s.ContainerRange); err != nil && s.ContainerRange != "" {
		return settingError{"container_range", fmt.Errorf("cannot use the range for containers: %w", err)}
	}
	for k := range s.Labels {
		if !isValidName(k) {
			return settingError{"labels", fmt.Errorf("cannot use the label %q: a key may contain only letters, digits, '-', '_' and '.'", k)}
		}
	}
	return nil
}

// isValidName reports whether s is not empty and has only ASCII letters, digits, '-', '_' and '.'.
func isValidName(s string) bool {
	return s != "" && !strings.ContainsFunc(s, func(r rune) bool {
		return !textutil.IsAlphanumeric(r) && !strings.ContainsRune("-_.", r)
	})
}

func randomHex(n int) string {
	b := make([]byte, n)
	rand.Read(b)
	return hex.EncodeToString(b)
}

// Load reads the settings of a prepared dir.
func Load(dir string) (Settings, error) {
	path := filepath.Join(dir, "node.json")
	data, err := os.ReadFile(path)
	if err != nil {
		if _, rerr := os.Stat(filepath.Join(dir, "raft", "raft.db")); rerr == nil {
			return Settings{}, fmt.Errorf("cannot use %s: it has a raft log, but its settings are gone (%w); "+
				"put node.json back, or move the dir away and join as a new node", dir, err)
		}
		return Settings{}, fmt.Errorf("cannot use %s as a data dir: %w", dir, err)
	}
	file, err := newSettingsFile(path, data)
	if err != nil {
		return Settings{}, fmt.Errorf("cannot read %w", err)
	}
	format, err := file.readFormat()
	if err != nil {
		return Settings{}, fmt.Errorf("cannot read %w", err)
	}
	if format != Format {
		return Settings{}, fmt.Errorf("cannot use %s: it has format %d, this build knows %d; use the selfware-node that wrote it", dir, format, Format)
	}
	s, err := file.decode()
	if err != nil {
		return s, fmt.Errorf("cannot read %w", err)
	}
	s.Profile = cmp.Or(s.Profile, gossip.LAN) // not the default of new clusters: a node never changes its profile by itself
	return s, s.checkRaftLog(dir)
}

// checkRaftLog returns an error if the raft log in dir is missing or belongs to another node.
func (s Settings) checkRaftLog(dir string) error {
	id, err := os.ReadFile(filepath.Join(dir, "raft", "node-id"))
	if err != nil {
		return fmt.Errorf("cannot use %s: its raft log is gone (%v); a node that has lost its data must join again with an empty data dir", dir, err)
	}
	if got := strings.TrimSpace(string(id)); got != s.ID {
		return fmt.Errorf("cannot use %s: its raft log belongs to node %s, its settings to %s", dir, got, s.ID)
	}
	seq, err := readBootCount(dir)
	if err != nil || seq == 0 {
		return err
	}
	if _, err := os.Stat(filepath.Join(dir, "raft", "raft.db")); err != nil {
		return fmt.Errorf("cannot use %s: it ran %d times and its raft log is gone (%v); a node that has lost its data must join again with an empty data dir", dir, seq, err)
	}
	return nil
}

// Token reads the join token of a data dir.
func Token(dir string) (string, error) {
	data, err := os.ReadFile(filepath.Join(dir, "token"))
	if err != nil {
		return "", fmt.Errorf("cannot read the token: %w", err)
	}
	return strings.TrimSpace(string(data)), nil
}

// readBootCount returns how often the node has started.
func readBootCount(dir string) (uint64, error) {
	b, err := readLastBoot(dir)
	return b.seq, err
}

// bootRecord is the content of the file boot: the number of the last start, its cluster address, and
// whether the cluster has yet to accept the node. Earlier versions do not write notJoined, so a node
// that has run with such a version counts as accepted.
type bootRecord struct {
	seq       uint64
	addr      string
	notJoined bool
}

const notJoinedMarker = "not-joined"

func (b bootRecord) write(dir string) error {
	line := fmt.Sprint(b.seq, " ", b.addr)
	if b.notJoined {
		line += " " + notJoinedMarker
	}
	return writeFileAtomic(filepath.Join(dir, "boot"), []byte(line+"\n"), 0o600)
}

func readLastBoot(dir string) (b bootRecord, err error) {
	path := filepath.Join(dir, "boot")
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return b, nil
	}
	if err != nil {
		return b, fmt.Errorf("cannot read the boot counter: %w", err)
	}
	seq, addr, _ := strings.Cut(strings.TrimSpace(string(data)), " ")
	b.addr, b.notJoined = strings.CutSuffix(addr, " "+notJoinedMarker)
	if b.seq, err = strconv.ParseUint(seq, 10, 64); err != nil {
		return b, fmt.Errorf("cannot read the boot counter %s: %w", path, err)
	}
	return b, nil
}

// writeFileAtomic replaces a file, completely or not at all, and syncs it. A small file is replaced even on a full disk.
func writeFileAtomic(path string, data []byte, mode os.FileMode) error {
	err := linux.WriteFileDurably(path, data, mode)
	if err == nil || errors.Is(err, syscall.ENOSPC) && linux.OverwriteInPlace(path, data) == nil {
		return nil
	}
	return fmt.Errorf("cannot write %s: %w", path, err)
}
