package problems

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/storage/mirror/status"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// announceTakeovers adds to the finding about a lost or unreachable node which standbys take over its volumes, and when.
func (s *survey) announceTakeovers(home *fsm.Node) {
	f := s.absent[home.ID]
	if f == nil || s.r.NoLeader || home.Paused != nil {
		return
	}
	byStandby := make(map[string][]string)
	for _, volume := range s.volumes {
		if volume.Home != home.ID || !volume.Mirror.HasImage() || s.absent[volume.Mirror.Standby] != nil || !naming.IsVisible(s.r.Tree, volume.Name) {
			continue
		}
		if m := status.Describe(s.v, volume.Volume); m.TakesOver || m.State == tree.MirrorProtected {
			byStandby[m.Standby] = append(byStandby[m.Standby], volume.Name)
		}
	}
	var takeovers []string
	for _, standby := range slices.Sorted(maps.Keys(byStandby)) {
		takeovers = append(takeovers, "the standby "+standby+" will take over "+textutil.ShortList(byStandby[standby]))
	}
	if len(takeovers) > 0 {
		f.Cause = textutil.JoinClauses(f.Cause, textutil.AndList(takeovers)+" "+s.describeTakeoverTime(home))
	}
}

// describeTakeoverTime estimates when the lease of a node expires. Only the leader knows its last renewal, and a new leader
// waits for a whole lease again. The estimate assumes that the node was declared lost as early as the profile allows.
func (s *survey) describeTakeoverTime(home *fsm.Node) string {
	lease, expired := status.LeaseOf(home), ", when the lease of "+home.Name+" has expired"
	silence := decide.TimesOf(gossip.Profile(cmp.Or(s.r.Profile, home.Profile))).Silence
	switch left := home.Since - silence + lease - s.now; {
	case home.Fenced:
		return "in a moment"
	case home.State == fsm.NodeAlive:
		return "once " + home.Name + " has been unreachable for about " + view.Span(lease)
	case left > 0:
		return "in about " + view.Span(max(left, time.Second)) + expired
	}
	return "within " + view.Span(lease) + expired
}
