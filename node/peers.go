package node

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/gossip"
)

const (
	maxPeers  = 64
	peersTime = 5 * time.Second // between two looks whether the list has changed
)

// peer is another node that this one knows, at the address where it was last.
type peer struct {
	ID      string `json:"id"`
	Gossip  string `json:"gossip"`
	Cluster string `json:"cluster"`
}

// peers is the list of other nodes in the data dir. With it a node finds the others again, whose
// addresses may all have changed but one, and though it has no replica yet that could tell.
type peers struct {
	path string
	log  *slog.Logger

	mu  sync.Mutex
	all map[string]peer
}

func openPeers(dir string, log *slog.Logger) *peers {
	p := &peers{path: filepath.Join(dir, "peers"), log: log, all: make(map[string]peer)}
	data, err := os.ReadFile(p.path)
	var list []peer
	if err == nil {
		err = json.Unmarshal(data, &list)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Warn("the list of other nodes cannot be read and is made anew", "why", err)
	}
	for _, one := range list {
		p.all[one.ID] = one
	}
	return p
}

// addresses returns one address of each peer.
func (p *peers) addresses(of func(peer) string) (addrs []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(p.all)) {
		addrs = append(addrs, of(p.all[id]))
	}
	return addrs
}

// run keeps the list up to date with what gossip knows.
func (p *peers) run(ctx context.Context, self string, members func() []gossip.Member) error {
	tick := time.NewTicker(peersTime)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			p.update(self, members())
		case <-ctx.Done():
			p.update(self, members())
			return nil
		}
	}
}

// update adds new members, and removes those that have left for good. Others stay: they may only be
// down.
func (p *peers) update(self string, members []gossip.Member) {
	p.mu.Lock()
	defer p.mu.Unlock()
	before := maps.Clone(p.all)
	for _, m := range members {
		now := peer{m.NodeID, m.Addr, m.ClusterAddr}
		_, known := p.all[m.NodeID]
		if m.NodeID != self && m.State == gossip.Alive && (known || p.room(members)) {
			p.all[m.NodeID] = now
		}
	}
	p.save(before)
}

// replace makes the list that of the leader: cluster addresses by id.
func (p *peers) replace(servers map[string]string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	before := p.all
	p.all = make(map[string]peer)
	for id, addr := range servers {
		p.all[id] = peer{ID: id, Cluster: addr}
	}
	p.save(before)
}

// save writes the list down if it has changed.
func (p *peers) save(before map[string]peer) {
	if maps.Equal(before, p.all) {
		return
	}
	list := make([]peer, 0, len(p.all))
	for _, id := range slices.Sorted(maps.Keys(p.all)) {
		list = append(list, p.all[id])
	}
	data, err := json.Marshal(list)
	if err == nil {
		err = writeFile(p.path, append(data, '\n'), 0o600)
	}
	if err != nil {
		p.all = before // it is tried again
		p.log.Warn("cannot write down the list of other nodes", "why", err)
	}
}

// room reports whether there is room for another peer. If the list is full, one that is not alive
// gives way.
func (p *peers) room(members []gossip.Member) bool {
	if len(p.all) < maxPeers {
		return true
	}
	for id := range p.all {
		if !slices.ContainsFunc(members, func(m gossip.Member) bool { return m.NodeID == id && m.State == gossip.Alive }) {
			delete(p.all, id)
			return true
		}
	}
	return false
}
