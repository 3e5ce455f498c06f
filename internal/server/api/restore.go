package api

import (
	"context"
	"fmt"
	"slices"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/leader/notify"
	"github.com/selfware/selfware/internal/status/grantterms"
	"github.com/selfware/selfware/tree"
)

// restorePath is the route for a restore whose request body contains secrets.
const restorePath = "/v1/raft/restore"

type restoreInput struct {
	By   string `header:"X-Selfware-By" default:"api" maxLength:"256" doc:"Name of the caller, which is recorded in the events"`
	Body apitype.Restore
}

func (s *Server) restoreWithSecrets(ctx context.Context, in *restoreInput) (*answer[apitype.Done], error) {
	r := in.Body
	return s.restoreBackup(r, func(state []byte, saved apitype.Saved) error {
		if r.NotifyURL != "" {
			to := notify.Receiver{URL: r.NotifyURL, Format: saved.Notify.Format, Dashboard: saved.Notify.Dashboard}
			if err := to.Validate(); err != nil {
				return err
			}
		}
		return s.cluster.RestoreWithSecrets(Written{By: in.By}.withAuthor(ctx), state, r.Secrets, r.NotifyURL)
	})
}

// ownSettings are the settings that a cluster keeps when it restores the backup of another cluster.
type ownSettings struct {
	grants    []access.Grant
	hasNotify bool
}

func (s *Server) currentSettings() (own ownSettings) {
	s.cluster.Machine().View(func(v fsm.View) { own = ownSettings{v.Access().Grants, v.Notify().Format != ""} })
	return own
}

// describeForeignRestore returns lines that say what came back from the backup of another cluster, what
// did not, and what to do about it. before has this cluster's settings before the restore.
func (s *Server) describeForeignRestore(r apitype.Restore, saved apitype.Saved, before ownSettings) (lines []string) {
	if r.Secrets != nil {
		lines = append(lines, "restored "+textutil.Count(len(r.Secrets), "secret", "secrets"))
	}
	after := s.currentSettings()
	lines = append(lines, describeRestoredGrants(saved.Grants, before.grants, after.grants)...)
	switch {
	case saved.Notify.Format == "":
	case before.hasNotify:
		lines = append(lines, "This cluster keeps its own receiver of notifications; see `selfware-node notify show`.")
	case after.hasNotify:
		lines = append(lines, "Restored the receiver of notifications. Check it with `selfware-node notify test`.")
	default:
		flags := []string{"--format=" + saved.Notify.Format}
		if saved.Notify.Dashboard != "" {
			flags = append(flags, "--dashboard="+saved.Notify.Dashboard)
		}
		lines = append(lines, "The receiver of notifications is not restored, so no problem is posted. Restoring its URL needs the recovery code. To set it again:",
			"  "+cmdline.FormatWithFlags("notify set", nil, flags...))
	}
	if saved.HasHeartbeat && s.storedHeartbeat().Version == 0 {
		lines = append(lines, "The heartbeat is not restored, because a test cluster would hide the loss of the real cluster. To set it again:",
			"  "+cmdline.Format("notify heartbeat"))
	}
	return slices.Concat(lines, s.describeWaitingPinnedChildren(), s.describeForeignVolumes())
}

// maxRestoreNotes limits how many grants and how many pinned children get a line of their own.
const maxRestoreNotes = 20

func describeRestoredGrants(saved, before, after []access.Grant) (lines []string) {
	var restored, replaced, logins, commands []string
	for _, g := range saved {
		sameName := func(other access.Grant) bool { return other.Name == g.Name }
		switch own := slices.IndexFunc(before, sameName); {
		case g.Validate() != nil:
		case own >= 0 && !slices.Equal(before[own].Hash, g.Hash):
			replaced = append(replaced, g.Name)
		case own >= 0:
		case slices.ContainsFunc(after, sameName):
			restored = append(restored, g.Name)
			if terms := grantterms.Of(g); g.Hash != nil && !terms.Print {
				logins = append(logins, "  "+terms.Command(g.Name))
			}
		default:
			commands = append(commands, "  "+grantterms.Of(g).Command(g.Name))
		}
	}
	if len(restored) > 0 {
		lines = append(lines, "Restored the access of "+textutil.AndList(restored)+". If you revoked any of them after the backup, run `selfware-node access remove NAME` again.",
			"This cluster has a new CA. Give programs the output of `selfware-node access ca`.")
	}
	if len(logins) > 0 {
		lines = slices.Concat(lines, []string{"People need a new login:"}, limitRestoreNotes(logins))
	}
	if len(replaced) > 0 {
		lines = append(lines, "This cluster keeps its own credentials for "+textutil.AndList(replaced)+"; the saved credentials do not work.")
	}
	if len(commands) > 0 {
		lines = append(lines, "The following access is not restored. Only the first restore into a cluster that has no trees brings access back, "+
			"and never expired credentials or unused login tokens. To grant it again:")
	}
	return append(lines, limitRestoreNotes(commands)...)
}

// describeWaitingPinnedChildren names the children with move_after: never whose node has not joined yet.
func (s *Server) describeWaitingPinnedChildren() (lines []string) {
	s.cluster.Machine().View(func(v fsm.View) {
		for _, r := range v.Pending(tree.MaxChildren) {
			if r.Stays && v.AwaitsNodeNamed(r.Last) {
				lines = append(lines, fmt.Sprintf("%s waits for a node named %s, and starts as soon as that node joins. Put its data there first.", r.Path, r.Last))
			}
		}
	})
	return limitRestoreNotes(lines)
}

func limitRestoreNotes(lines []string) []string {
	if more := len(lines) - maxRestoreNotes; more > 0 {
		return append(lines[:maxRestoreNotes], fmt.Sprintf("  and %d more", more))
	}
	return lines
}
