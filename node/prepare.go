package node

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/keeper/leftover"
)

// Init prepares a data dir for the first node of a new cluster. A prepared one is used as it is,
// unless o says something else. Then it is corrected if the node has not run yet; afterwards only
// Bind, Advertise and Port can change.
func Init(dir string, o Options) (Settings, error) {
	o = o.bare()
	old, found, err := prepared(dir)
	if err != nil {
		return old, err
	}
	ran, err := accepted(dir)
	switch {
	case err != nil:
		return old, err
	case found && !old.Bootstrap && ran:
		return old, fmt.Errorf("cannot init %s: it belongs to node %s, which joined cluster %s; use `selfware-node run --data %s`, or another --data", dir, old.Name, old.ClusterID, dir)
	case !found || !old.Bootstrap:
		s, err := o.settings()
		if err != nil {
			return s, err
		}
		s.Bootstrap, s.ClusterID = true, "c-"+randomHex(6)
		return s, prepare(dir, s, mux.Token{ClusterID: s.ClusterID, Key: mux.NewKey()})
	case old.differences(o) == nil:
		return old, nil
	case ran:
		return old.readdress(dir, o)
	}
	t, err := tokenOf(dir)
	if err != nil {
		return old, err
	}
	s, err := o.over(old).settings()
	if err != nil {
		return s, err
	}
	s.Bootstrap, s.ClusterID = true, old.ClusterID
	return s, prepare(dir, s, t)
}

// Join prepares a data dir for a node that joins a cluster through the node at addr: host or
// host:port, the port being that of the cluster (7401). A prepared one is used as it is, unless the
// cluster has never accepted its node and the arguments say something else. Then it is corrected.
// Afterwards only Bind, Advertise and Port can change.
func Join(dir, addr, token string, o Options) (Settings, error) {
	o = o.bare()
	s, fresh, err := Plan(dir, addr, token, o)
	if err != nil {
		return s, err
	}
	if !fresh {
		if s, err = s.through(dir, addr); err != nil || s.differences(o) == nil {
			return s, err
		}
		return s.readdress(dir, o)
	}
	if s.alone() && towards(s.Seeds[0]) == nil && !isLocal(s.Seeds[0]) {
		return s, boundHere(addr, s)
	}
	t, err := mux.ParseToken(token)
	if err != nil {
		return s, err
	}
	return s, prepare(dir, s, t)
}

// through adds the node at addr to those through which this one finds its cluster. So it is found
// again if all addresses have changed.
func (s Settings) through(dir, addr string) (Settings, error) {
	seed, err := seedOf(addr)
	if err != nil || slices.Contains(s.Seeds, seed) {
		return s, err
	}
	s.Seeds = append([]string{seed}, s.Seeds[:min(len(s.Seeds), maxSeeds-1)]...)
	return s, s.write(dir)
}

// Plan returns the settings that Join would give the node, but for the id, and whether it would write
// them. If not, it would use the data dir as it is. While the name in addr cannot be resolved, the
// address to listen on may be missing.
func Plan(dir, addr, token string, o Options) (s Settings, fresh bool, err error) {
	o = o.bare()
	t, err := mux.ParseToken(token)
	if err != nil {
		return s, false, fmt.Errorf("cannot join: %w", err)
	}
	old, found, err := prepared(dir)
	if err != nil {
		return old, false, err
	}
	if found {
		as, err := old.settled(dir, addr, t, o)
		if err != nil || as {
			return old, false, err
		}
	}
	if found && !old.Bootstrap && old.ClusterID == t.ClusterID {
		o = o.over(old)
	}
	seed, err := seedOf(addr)
	if err != nil {
		return s, false, err
	}
	from := towards(seed)
	if o.Bind == "" && from != nil && !from.Equal(net.IPv4(127, 0, 0, 1)) {
		o.Bind = from.String()
	}
	s, err = o.settings()
	if err != nil {
		return s, false, err
	}
	if s.alone() && from != nil && !from.IsLoopback() {
		return s, false, boundHere(addr, s)
	}
	s.ClusterID, s.Seeds = t.ClusterID, []string{seed}
	return s, true, nil
}

// settled reports whether a prepared data dir can be used as it is. It returns an error if it
// cannot, and must not be changed either.
func (s Settings) settled(dir, addr string, t mux.Token, o Options) (bool, error) {
	ran, err := accepted(dir)
	ran = ran || s.Worker() // the cluster has its key already
	switch {
	case err != nil:
		return false, err
	case ran && mux.FirstID(s.ClusterID) != mux.FirstID(t.ClusterID): // if it was recovered, the node learns that at its start
		return false, fmt.Errorf("cannot join cluster %s: %s belongs to node %s of cluster %s; use another --data", t.ClusterID, dir, s.Name, s.ClusterID)
	case ran || s.Bootstrap && s.ClusterID == t.ClusterID:
		return true, s.at(o).differences(o)
	}
	has, err := tokenOf(dir)
	seed, _ := seedOf(addr)
	return err == nil && has.Encode() == t.Encode() && slices.Contains(s.Seeds, seed) && s.differences(o) == nil, nil
}

// accepted reports whether the node of a data dir has ever been in its cluster.
func accepted(dir string) (bool, error) {
	last, err := lastBoot(dir)
	return last.seq > 0 && !last.apart, err
}

func tokenOf(dir string) (mux.Token, error) {
	text, err := Token(dir)
	if err != nil {
		return mux.Token{}, err
	}
	t, err := mux.ParseToken(text)
	if err != nil {
		return t, fmt.Errorf("%s: %w", filepath.Join(dir, "token"), err)
	}
	return t, nil
}

// seedOf returns the gossip address of the node at addr.
func seedOf(addr string) (string, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		host, port = strings.Trim(addr, "[]"), strconv.Itoa(ClusterPort)
	}
	p, err := strconv.Atoi(port)
	if err != nil || p < 2 || p > 65535 || host == "" {
		return "", fmt.Errorf("cannot join %q: give the host, or host:port with the other node's cluster port (7401)", addr)
	}
	return net.JoinHostPort(host, strconv.Itoa(p-1)), nil
}

// alone tells whether only this machine can reach the node.
func (s Settings) alone() bool { return net.ParseIP(s.Bind).IsLoopback() && s.Advertise == "" }

func boundHere(addr string, s Settings) error {
	return fmt.Errorf("cannot join %s while bound to %s: other machines cannot reach it; give --bind with an address of this machine", addr, s.Bind)
}

// isLocal tells whether an address means this machine on each machine.
func isLocal(addr string) bool {
	host, _, _ := net.SplitHostPort(addr)
	return host == "localhost" || net.ParseIP(host).IsLoopback()
}

// bare returns o without the brackets that an IPv6 address has before a port.
func (o Options) bare() Options {
	o.Bind, o.Advertise = strings.Trim(o.Bind, "[]"), strings.Trim(o.Advertise, "[]")
	return o
}

// over returns o with what it leaves out from the settings of a prepared data dir.
func (o Options) over(old Settings) Options {
	o.Name, o.Bind = cmp.Or(o.Name, old.Name), cmp.Or(o.Bind, old.Bind)
	o.Advertise, o.Profile = cmp.Or(o.Advertise, old.Advertise), cmp.Or(o.Profile, string(old.Profile))
	o.CPU, o.Memory, o.Port = cmp.Or(o.CPU, old.CPU), cmp.Or(o.Memory, old.Memory), cmp.Or(o.Port, old.Port)
	if o.Labels == nil {
		o.Labels = old.Labels
	}
	return o
}

// differences returns an error with each option that differs from the settings. Those of a node
// that has run are not changed, and else the options would be ignored.
func (s Settings) differences(o Options) error {
	differ := func(what, asked, has string) error {
		if asked == "" || asked == has {
			return nil
		}
		return fmt.Errorf("cannot change %s of node %s from %q to %q: edit node.json in its data dir while it is stopped", what, s.Name, has, asked)
	}
	errs := []error{
		differ("--name", o.Name, s.Name), differ("--bind", o.Bind, s.Bind),
		differ("--advertise", o.Advertise, s.Advertise), differ("--profile", o.Profile, string(s.Profile)),
	}
	if o.Port != 0 && o.Port != s.Port {
		errs = append(errs, differ("--port", strconv.Itoa(o.Port), strconv.Itoa(s.Port)))
	}
	if o.Labels != nil && !maps.Equal(o.Labels, s.Labels) {
		errs = append(errs, differ("--label", fmt.Sprint(o.Labels), fmt.Sprint(s.Labels)))
	}
	return errors.Join(errs...)
}

// at returns the settings with the addresses of o.
func (s Settings) at(o Options) Settings {
	s.Bind, s.Advertise, s.Port = cmp.Or(o.Bind, s.Bind), cmp.Or(o.Advertise, s.Advertise), cmp.Or(o.Port, s.Port)
	return s
}

// readdress changes the addresses of a node that has run.
func (s Settings) readdress(dir string, o Options) (Settings, error) {
	next := s.at(o)
	if err := errors.Join(next.differences(o), next.check()); err != nil {
		return s, err
	}
	free, err := lock(dir)
	if err != nil {
		return s, err
	}
	defer free()
	return next, next.write(dir)
}

// prepared loads the settings of a dir, if it has any.
func prepared(dir string) (Settings, bool, error) {
	s, err := Load(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return s, false, empty(dir)
	}
	return s, err == nil, err
}

// empty refuses a dir with other files than those that an attempt to prepare it may leave behind.
func empty(dir string) error {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, e := range entries {
		name := e.Name()
		if name == "raft" && unused(filepath.Join(dir, name)) || slices.Contains([]string{"lost+found", "token", nodeKeyFile, keysFile, apiNamesFile}, name) || strings.HasSuffix(name, ".new") {
			continue
		}
		return fmt.Errorf("cannot use %s as a data dir: it holds %q but no node.json; give an empty one", dir, name)
	}
	return err
}

// unused tells whether a folder has been prepared for a raft log, and has none.
func unused(dir string) bool {
	entries, err := os.ReadDir(dir)
	return err == nil && !slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
		return strings.TrimSuffix(e.Name(), ".new") != "node-id"
	})
}

// keyFile is a file of the data dir that only its owner may read.
type keyFile struct {
	name string
	data []byte
}

// prepare writes the data dir, in place of what a node has left there that was never accepted.
// node.json comes last, so that an incomplete data dir does not count as prepared.
func prepare(dir string, s Settings, t mux.Token, more ...keyFile) error {
	free, err := lock(dir)
	if err != nil {
		return err
	}
	err = clear(dir)
	free()
	if err != nil {
		return fmt.Errorf("cannot prepare %s anew: %w", dir, err)
	}
	if err := os.MkdirAll(filepath.Join(dir, "raft"), 0o700); err != nil {
		return fmt.Errorf("cannot make the data dir: %w", err)
	}
	for _, f := range append(more, keyFile{"token", []byte(t.Encode() + "\n")}) {
		if err := writeFile(filepath.Join(dir, f.name), f.data, 0o600); err != nil {
			return err
		}
	}
	if err := writeFile(filepath.Join(dir, "raft", "node-id"), []byte(s.ID+"\n"), 0o600); err != nil {
		return err
	}
	return s.write(dir)
}

func (s Settings) write(dir string) error {
	data, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		return err
	}
	return writeFile(filepath.Join(dir, "node.json"), append(data, '\n'), 0o644)
}

// maxSeeds limits the nodes through which a node finds its cluster.
const maxSeeds = 8

// ownFiles are what a node makes in its data dir, in the order in which clear removes them: wherever
// that is interrupted, the dir counts as prepared and never used, or as not prepared.
var ownFiles = []string{
	"boot", "starts", "peers", "notified", "run", "logs", "api.sock", "keeper.sock",
	holdFile, poisonFile, removedFile, keysFile, nodeKeyFile, "raft/wal", "raft/wal.new", "raft/raft.db", "raft/snapshots", "node.json",
}

// clear removes what a node that was never accepted has left in its data dir.
func clear(dir string) error {
	for _, name := range ownFiles {
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}

// lock keeps a node from running on the data dir. It fails if one does.
func lock(dir string) (free func(), err error) {
	run := filepath.Join(dir, "run")
	if _, err := os.Stat(run); errors.Is(err, fs.ErrNotExist) {
		return func() {}, nil // none ever has
	}
	r, err := leftover.Open(run, "", slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	return r.Close, nil
}
