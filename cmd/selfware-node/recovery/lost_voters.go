package recovery

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/internal/operator/peerversion"
	"github.com/selfware/selfware/node"
)

// voterTimeout limits how long the other voters have to answer.
const voterTimeout = 2 * time.Second

// CheckLost returns an error if the voters whose data dirs are missing are still running and form a
// majority. A recovery would take the cluster away from them.
func (r Report) CheckLost(ctx context.Context) error {
	first := r.Dirs[0]
	text, err := node.Token(first.Path)
	if err != nil {
		return err
	}
	t, err := mux.ParseToken(text)
	if err != nil {
		return fmt.Errorf("cannot read the token of %s: %w", first.Path, err)
	}
	port, err := node.PortKeys(first.Path)
	if err != nil {
		return err
	}
	d := mux.Dialer{Self: mux.Identity{ClusterID: t.ClusterID, NodeID: first.ID, Key: t.Key}, TLS: port}
	var addrs []string
	for _, v := range r.Missing {
		addrs = append(addrs, v.Address)
	}
	if err := peerversion.Check(ctx, new(net.Dialer), peerversion.APIAddrs(addrs)); err != nil { // such a voter may not answer below
		return fmt.Errorf("cannot recover: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, voterTimeout)
	defer cancel()
	var wg sync.WaitGroup
	answers := make([]bool, len(r.Missing))
	for i, v := range r.Missing {
		wg.Go(func() {
			conn, err := d.DialNode(ctx, v.ID, v.Address, mux.Join)
			if err == nil {
				conn.Close()
			}
			answers[i] = err == nil || errors.Is(err, mux.ErrRefused) // a refusal means that this node has left, and the voter is running
		})
	}
	wg.Wait()
	var alive []Voter
	for i, v := range r.Missing {
		if answers[i] {
			alive = append(alive, v)
		}
	}
	if len(alive) <= len(first.Voters)/2 {
		return nil
	}
	return fmt.Errorf("the majority is not lost: %s are still running; start this node instead, and it will rejoin its cluster: selfware-node run --data %s", formatVoterIDs(alive), first.Path)
}
