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
	maxPeers           = 64
	peerUpdateInterval = 5 * time.Second // how often the list is updated from gossip
)

// peer is another node with its last known addresses.
type peer struct {
	ID      string `json:"id"`
	Gossip  string `json:"gossip"`
	Cluster string `json:"cluster"`
}

// peerList is the list of other nodes that is saved in the data dir. It lets a node find the cluster
// again as long as one of these addresses is still valid, even if the node has no replica of the state
// yet.
type peerList struct {
	path string
	log  *slog.Logger

	mu  sync.Mutex
	all map[string]peer
}

func loadPeerList(dir string, log *slog.Logger) *peerList {
	p := &peerList{path: filepath.Join(dir, "peers"), log: log, all: make(map[string]peer)}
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

// collectAddresses returns addressOf(peer) for each peer, sorted by node id.
func (p *peerList) collectAddresses(addressOf func(peer) string) (addrs []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(p.all)) {
		addrs = append(addrs, addressOf(p.all[id]))
	}
	return addrs
}

// followGossip updates the list from gossip until ctx ends.
func (p *peerList) followGossip(ctx context.Context, self string, members func() []gossip.Member) error {
	tick := time.NewTicker(peerUpdateInterval)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			p.addAliveMembers(self, members())
		case <-ctx.Done():
			p.addAliveMembers(self, members())
			return nil
		}
	}
}

// addAliveMembers adds the alive members to the list and updates their addresses. Other peers stay in
// the list unless it is full, since they may only be down.
func (p *peerList) addAliveMembers(self string, members []gossip.Member) {
	p.mu.Lock()
	defer p.mu.Unlock()
	before := maps.Clone(p.all)
	for _, m := range members {
		now := peer{m.NodeID, m.Addr, m.ClusterAddr}
		_, known := p.all[m.NodeID]
		if m.NodeID != self && m.State == gossip.Alive && (known || p.makeRoom(members)) {
			p.all[m.NodeID] = now
		}
	}
	p.saveIfChanged(before)
}

// replaceAll replaces the list with the one from the leader. servers maps node ids to cluster addresses.
func (p *peerList) replaceAll(servers map[string]string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	before := p.all
	p.all = make(map[string]peer)
	for id, addr := range servers {
		p.all[id] = peer{ID: id, Cluster: addr}
	}
	p.saveIfChanged(before)
}

// saveIfChanged writes the list to the data dir if it differs from before.
func (p *peerList) saveIfChanged(before map[string]peer) {
	if maps.Equal(before, p.all) {
		return
	}
	list := make([]peer, 0, len(p.all))
	for _, id := range slices.Sorted(maps.Keys(p.all)) {
		list = append(list, p.all[id])
	}
	data, err := json.Marshal(list)
	if err == nil {
		err = writeFileAtomic(p.path, append(data, '\n'), 0o600)
	}
	if err != nil {
		p.all = before // so that the next update tries again
		p.log.Warn("cannot write down the list of other nodes", "why", err)
	}
}

// makeRoom reports whether another peer fits into the list. If the list is full, it first removes a peer
// that is not alive.
func (p *peerList) makeRoom(members []gossip.Member) bool {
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
