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
	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/storage/store/host"
)

// Init prepares a data dir for the first node of a new cluster. An already prepared data dir is used as
// it is, unless o differs from its settings. In that case it is rewritten if the node has not run yet.
// After the node has run, only Bind, Advertise, Port and Store can change.
func Init(dir string, o Options) (Settings, error) {
	o, err := o.withoutIPv6Brackets().withCheckedStore(dir)
	if err != nil {
		return Settings{}, err
	}
	old, found, err := loadIfPrepared(dir)
	if err != nil {
		return old, err
	}
	ran, err := WasAccepted(dir)
	switch {
	case err != nil:
		return old, err
	case found && !old.Bootstrap && ran:
		return old, fmt.Errorf("cannot init %s: it belongs to node %s, which joined cluster %s; use `selfware-node run --data %s`, or another --data", dir, old.Name, old.ClusterID, dir)
	case !found || !old.Bootstrap:
		s, err := o.newSettings()
		if err != nil {
			return s, err
		}
		s.Bootstrap, s.ClusterID = true, "c-"+randomHex(6)
		return s, writeDataDir(dir, s, mux.Token{ClusterID: s.ClusterID, Key: mux.NewKey()})
	case old.checkOptionsMatch(o) == nil:
		return old, nil
	case ran:
		return old.changeAddresses(dir, o)
	}
	t, err := readToken(dir)
	if err != nil {
		return old, err
	}
	s, err := o.withDefaultsFrom(old).newSettings()
	if err != nil {
		return s, err
	}
	s.Bootstrap, s.ClusterID = true, old.ClusterID
	return s, writeDataDir(dir, s, t)
}

// Join prepares a data dir for a node that joins a cluster through the node at addr. addr is a host, or
// host:port with the cluster port (7401).
//
// An already prepared data dir is used as it is. It is rewritten only if the arguments differ from its
// settings and the cluster has never accepted the node. After the node has been accepted, only Bind,
// Advertise, Port and Store can change.
func Join(dir, addr, token string, o Options) (Settings, error) {
	o, err := o.withoutIPv6Brackets().withCheckedStore(dir)
	if err != nil {
		return Settings{}, err
	}
	s, fresh, err := Plan(dir, addr, token, o)
	if err != nil {
		return s, err
	}
	if !fresh {
		if s, err = s.saveSeed(dir, addr); err != nil || s.checkOptionsMatch(o) == nil {
			return s, err
		}
		return s.changeAddresses(dir, o)
	}
	if s.isLoopbackOnly() && sourceIPFor(s.Seeds[0]) == nil && !isLoopbackAddr(s.Seeds[0]) {
		return s, loopbackBindError(addr, s)
	}
	t, err := mux.ParseToken(token)
	if err != nil {
		return s, err
	}
	return s, writeDataDir(dir, s, t)
}

// saveSeed adds the node at addr to the seeds and saves the settings. This lets the node find its
// cluster again if all addresses have changed.
func (s Settings) saveSeed(dir, addr string) (Settings, error) {
	seed, err := gossipAddrOf(addr)
	if err != nil || slices.Contains(s.Seeds, seed) {
		return s, err
	}
	s.Seeds = append([]string{seed}, s.Seeds[:min(len(s.Seeds), maxSeeds-1)]...)
	return s, s.write(dir)
}

// Plan returns the settings that Join would give the node, except for the id. fresh reports whether Join
// would write these settings rather than use the data dir as it is. While the name in addr cannot be
// resolved, the address to listen on may be missing.
func Plan(dir, addr, token string, o Options) (s Settings, fresh bool, err error) {
	o, err = o.withoutIPv6Brackets().withCheckedStore(dir)
	if err != nil {
		return s, false, err
	}
	t, err := mux.ParseToken(token)
	if err != nil {
		return s, false, fmt.Errorf("cannot join: %w", err)
	}
	old, found, err := loadIfPrepared(dir)
	if err != nil {
		return old, false, err
	}
	if found {
		as, err := old.canReuseDataDir(dir, addr, t, o)
		if err != nil || as {
			return old, false, err
		}
	}
	if found && !old.Bootstrap && old.ClusterID == t.ClusterID {
		o = o.withDefaultsFrom(old)
	}
	seed, err := gossipAddrOf(addr)
	if err != nil {
		return s, false, err
	}
	from := sourceIPFor(seed)
	if o.Bind == "" && from != nil && !from.Equal(net.IPv4(127, 0, 0, 1)) {
		o.Bind = from.String()
	}
	s, err = o.newSettings()
	if err != nil {
		return s, false, err
	}
	if s.isLoopbackOnly() && from != nil && !from.IsLoopback() {
		return s, false, loopbackBindError(addr, s)
	}
	s.ClusterID, s.Seeds = t.ClusterID, []string{seed}
	return s, true, nil
}

// ErrOtherCluster is wrapped by the error of a join whose data dir belongs to an accepted node of another cluster.
var ErrOtherCluster = errors.New("use another --data")

// canReuseDataDir reports whether Join can use a prepared data dir as it is. It returns an error if Join
// can neither use nor rewrite the data dir.
func (s Settings) canReuseDataDir(dir, addr string, t mux.Token, o Options) (bool, error) {
	ran, err := WasAccepted(dir)
	ran = ran || s.Worker() // the cluster already has a worker node's key
	switch {
	case err != nil:
		return false, err
	case ran && mux.FirstID(s.ClusterID) != mux.FirstID(t.ClusterID): // if the cluster was recovered, the node learns the new id at its start
		return false, fmt.Errorf("cannot join cluster %s: %s belongs to node %s of cluster %s; %w", t.ClusterID, dir, s.Name, s.ClusterID, ErrOtherCluster)
	case ran || s.Bootstrap && s.ClusterID == t.ClusterID:
		return true, s.withAddressesFrom(o).checkOptionsMatch(o)
	}
	has, err := readToken(dir)
	seed, _ := gossipAddrOf(addr)
	return err == nil && has.Encode() == t.Encode() && slices.Contains(s.Seeds, seed) && s.checkOptionsMatch(o) == nil, nil
}

// WasAccepted reports whether the cluster has ever accepted the node in dir.
func WasAccepted(dir string) (bool, error) {
	last, err := readLastBoot(dir)
	return last.seq > 0 && !last.notJoined, err
}

func readToken(dir string) (mux.Token, error) {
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

// gossipAddrOf returns the gossip address of the node with the given host or cluster address.
func gossipAddrOf(addr string) (string, error) {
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

// isLoopbackOnly reports whether only this machine can reach the node.
func (s Settings) isLoopbackOnly() bool { return net.ParseIP(s.Bind).IsLoopback() && s.Advertise == "" }

func loopbackBindError(addr string, s Settings) error {
	return fmt.Errorf("cannot join %s while bound to %s: other machines cannot reach it; give --bind with an address of this machine", addr, s.Bind)
}

// isLoopbackAddr reports whether the host in addr is localhost or a loopback IP.
func isLoopbackAddr(addr string) bool {
	host, _, _ := net.SplitHostPort(addr)
	return host == "localhost" || net.ParseIP(host).IsLoopback()
}

// withoutIPv6Brackets returns o with the brackets removed from IPv6 addresses.
func (o Options) withoutIPv6Brackets() Options {
	o.Bind, o.Advertise = strings.Trim(o.Bind, "[]"), strings.Trim(o.Advertise, "[]")
	return o
}

// withDefaultsFrom returns o with its unset options taken from the settings of a prepared data dir.
func (o Options) withDefaultsFrom(old Settings) Options {
	o.Name, o.Bind = cmp.Or(o.Name, old.Name), cmp.Or(o.Bind, old.Bind)
	o.Advertise, o.Profile = cmp.Or(o.Advertise, old.Advertise), cmp.Or(o.Profile, string(old.Profile))
	o.CPU, o.Memory, o.Port = cmp.Or(o.CPU, old.CPU), cmp.Or(o.Memory, old.Memory), cmp.Or(o.Port, old.Port)
	o.Store, o.ContainerRange = cmp.Or(o.Store, old.Store), cmp.Or(o.ContainerRange, old.ContainerRange)
	if o.Labels == nil {
		o.Labels = old.Labels
	}
	return o
}

// checkOptionsMatch returns an error for each option that differs from the settings. The settings of a
// node that has run are not changed, so without this error the options would be silently ignored.
func (s Settings) checkOptionsMatch(o Options) error {
	differ := func(what, asked, has string) error {
		if asked == "" || asked == has {
			return nil
		}
		return fmt.Errorf("cannot change %s of node %s from %q to %q: edit node.json in its data dir while it is stopped", what, s.Name, has, asked)
	}
	errs := []error{
		differ("--name", o.Name, s.Name), differ("--bind", o.Bind, s.Bind),
		differ("--advertise", o.Advertise, s.Advertise), differ("--profile", o.Profile, string(s.Profile)),
		differ("--store", o.Store, s.Store),
	}
	if o.Port != 0 && o.Port != s.Port {
		errs = append(errs, differ("--port", strconv.Itoa(o.Port), strconv.Itoa(s.Port)))
	}
	if o.ContainerRange != "" && o.ContainerRange != s.ContainerRange {
		errs = append(errs, fmt.Errorf("cannot change --container-range of a cluster that has run: start the node without the flag, and run `selfware-node network --range %s`", o.ContainerRange))
	}
	if o.Labels != nil && !maps.Equal(o.Labels, s.Labels) {
		errs = append(errs, differ("--label", fmt.Sprint(o.Labels), fmt.Sprint(s.Labels)))
	}
	return errors.Join(errs...)
}

// withAddressesFrom returns s with the Bind, Advertise, Port and Store of o, where those are set.
func (s Settings) withAddressesFrom(o Options) Settings {
	s.Bind, s.Advertise, s.Port = cmp.Or(o.Bind, s.Bind), cmp.Or(o.Advertise, s.Advertise), cmp.Or(o.Port, s.Port)
	s.Store = cmp.Or(o.Store, s.Store)
	return s
}

// changeAddresses saves new addresses, or a new store, for a node that has already run.
func (s Settings) changeAddresses(dir string, o Options) (Settings, error) {
	next := s.withAddressesFrom(o)
	if err := errors.Join(next.checkOptionsMatch(o), next.validate(), checkStoreChange(s.storeDir(dir), next.storeDir(dir))); err != nil {
		return s, err
	}
	free, err := lockDataDir(dir)
	if err != nil {
		return s, err
	}
	defer free()
	if to := next.storeDir(dir); to != s.storeDir(dir) && !store.Exists(to) {
		if err := host.AllowNewStore(dir, to); err != nil {
			return s, err
		}
	}
	return next, next.write(dir)
}

// loadIfPrepared loads the settings in dir, and reports whether there are any. It returns an error if
// dir has no settings and is not empty.
func loadIfPrepared(dir string) (Settings, bool, error) {
	s, err := Load(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return s, false, checkDirEmpty(dir)
	}
	return s, err == nil, err
}

// checkDirEmpty returns an error if dir has any files besides those that an interrupted attempt to
// prepare it may leave behind.
func checkDirEmpty(dir string) error {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, e := range entries {
		name := e.Name()
		if name == "raft" && isUnusedRaftDir(filepath.Join(dir, name)) || slices.Contains([]string{"lost+found", "token", nodeKeyFile, keysFile, apiNamesFile}, name) || strings.HasSuffix(name, ".new") {
			continue
		}
		return fmt.Errorf("cannot use %s as a data dir: it holds %q but no node.json; choose an empty folder", dir, name)
	}
	return err
}

// isUnusedRaftDir reports whether dir has been prepared for a raft log but does not contain a log.
func isUnusedRaftDir(dir string) bool {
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

// writeDataDir writes the files of a new data dir. It first removes the files of an earlier node that
// was never accepted. node.json is written last, so that an incomplete data dir does not count as
// prepared.
func writeDataDir(dir string, s Settings, t mux.Token, more ...keyFile) error {
	free, err := lockDataDir(dir)
	if err != nil {
		return err
	}
	err = removeNodeFiles(dir)
	free()
	if err != nil {
		return fmt.Errorf("cannot prepare %s again: %w", dir, err)
	}
	if err := os.MkdirAll(filepath.Join(dir, "raft"), 0o700); err != nil {
		return fmt.Errorf("cannot create the data dir: %w", err)
	}
	for _, f := range append(more, keyFile{"token", []byte(t.Encode() + "\n")}) {
		if err := writeFileAtomic(filepath.Join(dir, f.name), f.data, 0o600); err != nil {
			return err
		}
	}
	if err := writeFileAtomic(filepath.Join(dir, "raft", "node-id"), []byte(s.ID+"\n"), 0o600); err != nil {
		return err
	}
	return s.write(dir)
}

func (s Settings) write(dir string) error {
	data, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		return err
	}
	return writeFileAtomic(filepath.Join(dir, "node.json"), append(data, '\n'), 0o644)
}

// maxSeeds limits the number of addresses in Settings.Seeds.
const maxSeeds = 8

// nodeFiles lists the files that a node creates in its data dir, in the order in which removeNodeFiles
// removes them. Wherever the removal is interrupted, the dir counts either as prepared and never used,
// or as not prepared.
var nodeFiles = []string{
	"boot", "starts", "peers", "notified", "store", "run", "logs", "api.sock", "keeper.sock",
	holdFile, versionsCheckedFile, removedFile, keysFile, nodeKeyFile, "raft/wal", "raft/wal.new", "raft/bounds", "raft/raft.db", "raft/snapshots", "node.json",
}

// removeNodeFiles removes the files of a node that was never accepted.
func removeNodeFiles(dir string) error {
	for _, name := range nodeFiles {
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}

// lockDataDir keeps any node from running in dir until unlock is called. It fails if a node is running.
func lockDataDir(dir string) (unlock func(), err error) {
	run := filepath.Join(dir, "run")
	if _, err := os.Stat(run); errors.Is(err, fs.ErrNotExist) {
		return func() {}, nil // no node has ever run here
	}
	r, err := leftover.Open(run, "", slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	return r.Close, nil
}

// Recovered writes a new cluster id into dir, before a forced recovery. The nodes that are left behind
// then cannot talk to the recovered cluster. The node must not be running. It may have retired.
func Recovered(dir string) error {
	s, err := Load(dir)
	if err != nil {
		return err
	}
	t, err := readToken(dir)
	if err != nil {
		return err
	}
	s.ClusterID = mux.RecoveredID(s.ClusterID)
	t.ClusterID = s.ClusterID
	// If only one of the files is written, the node does not start, and recover can be repeated.
	if err := errors.Join(writeFileAtomic(filepath.Join(dir, "token"), []byte(t.Encode()+"\n"), 0o600), s.write(dir)); err != nil {
		return err
	}
	return ForgetRemoval(dir)
}
