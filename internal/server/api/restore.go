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
	"github.com/selfware/selfware/internal/problems/grantterms"
	"github.com/selfware/selfware/tree"
)

type restoreInput struct {
	By   string `header:"X-Selfware-By" default:"api" maxLength:"256" doc:"Name of the caller, which is recorded in the events"`
	Body apitype.Restore
}

func (s *Server) restoreWithSecrets(ctx context.Context, in *restoreInput) (*answer[apitype.Done], error) {
	return s.restoreBackup(in.Body, func(state []byte) error {
		return s.cluster.RestoreWithSecrets(Written{By: in.By}.withAuthor(ctx), state, in.Body.Secrets)
	})
}

// describeForeignRestore returns lines that say what came back from the backup of another cluster, what
// did not, and what to do about it.
func (s *Server) describeForeignRestore(r apitype.Restore, saved apitype.Saved) (lines []string) {
	if r.Secrets != nil {
		lines = append(lines, "restored "+textutil.Count(len(r.Secrets), "secret", "secrets"))
	}
	s.cluster.Machine().View(func(v fsm.View) {
		lines = slices.Concat(lines, describeMissingGrants(saved.Grants, v.Access().Grants), describeMissingSettings(saved, v))
	})
	return slices.Concat(lines, s.describeWaitingPinnedChildren(), s.describeForeignVolumes())
}

// describeMissingGrants returns the command for each saved grant whose name this cluster does not have. It leaves out none,
// because no other command shows the grants of a backup.
func describeMissingGrants(saved, own []access.Grant) (lines []string) {
	var taken, commands []string
	for _, g := range saved {
		switch i := slices.IndexFunc(own, func(other access.Grant) bool { return other.Name == g.Name }); {
		case g.Validate() != nil:
		case i < 0:
			commands = append(commands, "  "+grantterms.Of(g).Command(g.Name))
		case !slices.Equal(own[i].Hash, g.Hash):
			taken = append(taken, g.Name)
		}
	}
	if len(taken) > 0 {
		lines = append(lines, "This cluster keeps its own credentials for "+textutil.AndList(taken)+"; the saved credentials do not work.")
	}
	if len(commands) == 0 {
		return lines
	}
	lines = append(lines, "Logins and tokens are not restored. To grant access again, except to those whose access you have revoked since the backup:")
	return append(append(lines, commands...), "Programs also need the CA of this cluster, which `selfware-node access ca` prints.")
}

// describeMissingSettings names the other settings of the saved cluster that a restore leaves out, each with its command.
func describeMissingSettings(saved apitype.Saved, v fsm.View) (lines []string) {
	advise := func(text, command string) { lines = append(lines, text, "  "+command) }
	if saved.HasWorkerTokens {
		advise("The join tokens for worker nodes are not restored. To create a new token:", cmdline.FormatWithFlags("token", nil, "--worker"))
	}
	switch {
	case saved.Notify.Format == "":
	case v.Notify().Format != "":
		lines = append(lines, "This cluster keeps its own receiver of alerts; see `selfware-node notify show`.")
	default:
		flags := []string{"--format=" + saved.Notify.Format}
		if saved.Notify.Dashboard != "" {
			flags = append(flags, "--dashboard="+saved.Notify.Dashboard)
		}
		advise("The receiver of alerts is not restored, so no alert is sent. To set it again, have its URL ready and run:",
			cmdline.FormatWithFlags("notify set", nil, flags...))
	}
	if saved.HasHeartbeat && v.Heartbeat().Version == 0 {
		advise("The heartbeat is not restored, because a test cluster would hide the loss of the real cluster. To set it again:",
			cmdline.Format("notify heartbeat"))
	}
	if saved.IsLocked && !v.Keys().Locked {
		advise("The saved cluster was locked, but this cluster stores the key to the secrets on disk. To lock it, create a recovery code and run:",
			cmdline.Format("lock"))
	}
	return lines
}

// maxRestoreNotes limits how many pinned children get a line of their own.
const maxRestoreNotes = 20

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
