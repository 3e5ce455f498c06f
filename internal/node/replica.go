package node

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/server/api"
	"github.com/selfware/selfware/tree"
)

// fetchLeaderSnapshot downloads the whole state from the leader, through the route that users call to
// save a snapshot.
func (n *Node) fetchLeaderSnapshot(ctx context.Context, leader, addr string) ([]byte, error) {
	once := &http.Transport{
		DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return n.cluster.DialHTTP(ctx, leader, addr)
		},
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+leader+"/v1/raft/snapshot", nil)
	if err != nil {
		return nil, err
	}
	api.ByNode(r)
	res, err := once.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		var p apitype.Problem
		if err := json.NewDecoder(io.LimitReader(res.Body, 64<<10)).Decode(&p); err != nil || p.Detail == "" {
			return nil, fmt.Errorf("it answers %s", res.Status)
		}
		return nil, &p
	}
	sealed, err := apitype.ReadSnapshot(res.Body)
	if err != nil {
		return nil, err
	}
	return apitype.OpenSnapshot(sealed)
}

// isPlacedHere reports whether the local replica says that a child is placed on this node. It returns
// false if the node has no replica.
func (n *Node) isPlacedHere(path string) (here bool) {
	n.cluster.Machine().View(func(v fsm.View) {
		if t := v.Tree(tree.TreeName(path)); t != nil {
			host, _, _ := t.Placed(path)
			here = host == n.self.ID
		}
	})
	return here
}
