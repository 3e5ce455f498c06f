package api

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/fsm"
)

// Levels is the part of Cluster that describes the next level and can raise the level.
type Levels interface {
	// Upgrade returns false on a node that does not lead.
	Upgrade() (cluster.Upgrade, bool)
	FinishUpgrade(ctx context.Context, request string) (level int, err error)
}

func convertUpgrade(u cluster.Upgrade) *apitype.Upgrade {
	if u.Next == u.Level {
		return nil
	}
	out := &apitype.Upgrade{Level: u.Next, Blocked: convertBlockers(u.Blocked), Held: convertBlockers(u.Held)}
	if u.Ready {
		out.In = u.In.Round(time.Second).String()
	}
	return out
}

func convertBlockers(all []cluster.Blocker) (out []apitype.Blocker) {
	for _, b := range all {
		out = append(out, apitype.Blocker{Node: b.Name, Why: b.Why})
	}
	return out
}

// whyNodeBlocksUpgrade returns why a node prevents the next level, or "" if it does not.
func whyNodeBlocksUpgrade(u *apitype.Upgrade, node string) string {
	if u == nil {
		return ""
	}
	for _, b := range slices.Concat(u.Blocked, u.Held) {
		if b.Node == node {
			return b.Why
		}
	}
	return ""
}

// pendingUpgrade returns the next level. It returns nil if there is none, or if this node does not lead.
func (s *localState) pendingUpgrade() *apitype.Upgrade {
	u, leads := s.cluster.Upgrade()
	if !leads {
		return nil
	}
	return convertUpgrade(u)
}

func (s *Server) finishUpgrade(ctx context.Context, in *Written) (*answer[apitype.Done], error) {
	level, err := s.cluster.FinishUpgrade(in.withAuthor(ctx), in.Key)
	if err != nil {
		return nil, err
	}
	index := s.replicaIndex()
	what := fmt.Sprintf("the upgrade is finished: the cluster is at level %d", level)
	if level < fsm.MaxLevel {
		what += fmt.Sprintf("; this version knows level %d", fsm.MaxLevel)
	}
	return &answer[apitype.Done]{index, apitype.Done{Index: index, Message: what}}, nil
}
