package recovery

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/remote/peerversion"
)

// voterTimeout limits how long the other voters have to answer.
const voterTimeout = 2 * time.Second

// CheckLost returns an error if the voters whose data dirs are missing are still running and form a
// majority, or if one of them has been recovered already. A recovery would take the cluster away from them.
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
	answers := make([]error, len(r.Missing))
	for i, v := range r.Missing {
		wg.Go(func() {
			conn, err := d.DialNode(ctx, v.ID, v.Address, mux.Join)
			if err == nil {
				conn.Close()
			}
			answers[i] = err
		})
	}
	wg.Wait()
	var alive []Voter
	for i, v := range r.Missing {
		if other, isOther := errors.AsType[*mux.ClusterError](answers[i]); isOther && mux.Supersedes(other.Theirs, t.ClusterID) {
			return fmt.Errorf("the cluster was recovered already, and runs at %s; join it with an empty data dir, or stop that node first", v.Address)
		}
		if answers[i] == nil || errors.Is(answers[i], mux.ErrRefused) { // a refusal means that this node has left, and the voter is running
			alive = append(alive, v)
		}
	}
	if len(alive) <= len(first.Voters)/2 {
		return nil
	}
	return fmt.Errorf("the majority is not lost: %s are still running; start this node instead, and it will rejoin its cluster: selfware-node run --data %s", formatVoterIDs(alive), first.Path)
}
