package api

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/tree"
)

// This file finds the risks that the state does not show, so that the leader must ask a repository or a node.

// riskSearchTimeout limits the search of repositories before an apply. A client waits 30 s for the whole request.
const riskSearchTimeout = 15 * time.Second

// searchEmptyVolumes returns the risks of the applies in a command that would serve empty volumes, although another cluster has
// left backups of them. A caller with rights for one tree cannot name a repository, so an administrator has deployed it before.
func (s *Server) searchEmptyVolumes(ctx context.Context, cmd fsm.Command) (risks risk.List) {
	var files []*tree.Spec
	for _, part := range splitBatch(cmd) {
		if part.Type == fsm.TypeApplyTree {
			files = append(files, part.Tree)
		}
	}
	caller := requestInfoOf(ctx)
	if caller.rights.Tree != "" || !slices.ContainsFunc(files, func(file *tree.Spec) bool { return risk.ServesData(*file) }) {
		return nil
	}
	ctx, cancel := context.WithTimeoutCause(ctx, riskSearchTimeout, errRepositoryIsSlow)
	defer cancel()
	for _, file := range files {
		c := risk.Comparison{Next: *file}
		s.cluster.Machine().View(func(v fsm.View) {
			if t := v.Tree(file.Name); t != nil {
				c.Running = t.Spec()
			}
		})
		if volumes := risk.ListNewlyServedVolumes(c); len(volumes) > 0 && !risk.AreEmptyVolumesConfirmed(file.Name, caller.confirmation) {
			risks = append(risks, risk.ListEmptyVolumes(file.Name, volumes, s.listBackupsOfOtherClusters(ctx, file))...)
		}
	}
	return risks
}

// checkNoStrandedCopies refuses to remove a node that reports stranded copies, because nothing lists them once it has left. No
// confirmation changes that. A node that does not answer can leave, or else a dead machine could never be removed.
func (s *Server) checkNoStrandedCopies(nameOrID string) error {
	var leaver fsm.Node
	s.cluster.Machine().View(func(v fsm.View) {
		if n, err := v.Node(nameOrID); err == nil {
			leaver = *n
		}
	})
	if leaver.ID == "" || leaver.State != fsm.NodeAlive {
		return nil
	}
	var risks risk.List
	lines := []string{"cannot let " + leaver.Name + " leave: it may have the only copy of some data."}
	for _, n := range s.monitoring.fetchUsage(&leaver, false).Notices {
		if n.Kind == notice.StrandedDataKept {
			risks.AddHarmful(risk.StrandedCopy, leaver.Name+" has a stranded copy of "+n.Subject+" in "+n.Detail,
				"import or save what you need, and delete that copy, as `"+cmdline.Format("status")+"` shows")
		}
	}
	if len(risks) == 0 {
		return nil
	}
	risks = risks.Shorten()
	for _, r := range risks {
		lines = append(lines, "  "+r.Change+"; "+r.Remedy)
	}
	p := newProblem(http.StatusConflict, apitype.CodeRefused, strings.Join(lines, "\n"))
	p.Risks = risks
	return p
}
