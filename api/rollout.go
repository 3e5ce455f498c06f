package api

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// Rollout is a rolling update: the children of a tree are updated to a new tree file, a few at a time.
// After a rollback it describes the update that was rolled back.
type Rollout struct {
	// Status is "halted" if a child failed or an operator paused the update. "reverted" is shown until
	// the tree is applied again.
	Status string `json:"status" enum:"updating,halted,reverting,reverted"`
	// Done of Total children have been updated.
	Done  int    `json:"done"`
	Total int    `json:"total"`
	By    string `json:"by,omitempty"`  // who applied the file
	Why   string `json:"why,omitempty"` // the reason why it is halted or being reverted
	// Trying are the children that are being updated.
	Trying []string `json:"trying,omitempty"`
	// Until is the next deadline of the update, on the leader's wall clock: the end of min_ready for a
	// child that is up, or the time by which a child must be up. It is absent if there is no deadline.
	Until *time.Time `json:"until,omitempty"`
}

// maxListedPaths limits how many children an answer names.
const maxListedPaths = 100

func (p *stateReader) rolloutStatus(t *supervisor.Tree) *Rollout {
	r, ok := t.Rollout()
	if !ok {
		return nil
	}
	st := &Rollout{
		Status: string(r.Phase), Done: r.Done, Total: r.Total, By: r.By, Why: p.names.replaceIDs(r.Why),
		Trying: r.Trying[:min(len(r.Trying), maxListedPaths)],
	}
	if r.Next > 0 {
		at := p.wallTime(r.Next)
		st.Until = &at
	}
	return st
}

// FileVersion is a current or previous revision of a tree file.
type FileVersion struct {
	Number int `json:"version"`
	// Until is roughly when the revision was replaced, and By is who replaced it. Both are absent for
	// the current revision.
	Until *time.Time `json:"until,omitempty"`
	By    string     `json:"by,omitempty"`
	// Changes is the number of changes in the revision that replaced this one. Changed lists their
	// paths, at most 100.
	Changes int      `json:"changes,omitempty"`
	Changed []string `json:"changed,omitempty"`
	// Details describes each entry of Changed for people: "added", "removed", or the keys that changed,
	// with the new values of run and dir. It is absent for callers who may not read tree files.
	Details []string `json:"details,omitempty"`
}

// maxDetailValue limits how many characters of a value are shown in FileVersion.Details.
const maxDetailValue = 120

// describeFileChange returns the entry of FileVersion.Details for a change.
func describeFileChange(c spec.Change) string {
	switch c.Kind {
	case spec.Add:
		return "added"
	case spec.Remove:
		return "removed"
	case spec.Reorder:
		return "children reordered"
	}
	var keys []string
	for _, f := range c.Fields {
		key := strings.TrimPrefix(f.Name, "pool.template.")
		if (key == "run" || key == "dir") && f.New != "" {
			key += fmt.Sprintf(" %.*s", maxDetailValue, f.New)
			if utf8.RuneCountInString(f.New) > maxDetailValue {
				key += "…"
			}
		}
		keys = append(keys, key)
	}
	return strings.Join(keys, ", ")
}

// getVersions lists the stored revisions of a tree file, the current revision first.
func (s *Server) getVersions(ctx context.Context, in *treeNameInput) (*answer[[]FileVersion], error) {
	mayReadFiles := requestInfoOf(ctx).rights.Role >= access.Operate
	return answerRead(ctx, s, in.Asked, func(p *stateReader) ([]FileVersion, error) {
		t := p.v.Tree(in.Name)
		if t == nil {
			return nil, notFound("there is no tree %q", in.Name)
		}
		all, next := []FileVersion{{Number: t.Version()}}, t.Spec()
		for _, v := range slices.Backward(t.Versions()) {
			until := p.wallTime(v.Until)
			old := FileVersion{Number: v.Number, Until: &until, By: v.By}
			changes := spec.Diff(&v.Spec, &next)
			for _, c := range changes[:min(len(changes), maxListedPaths)] {
				old.Changed = append(old.Changed, c.Path)
				if mayReadFiles {
					old.Details = append(old.Details, describeFileChange(c))
				}
			}
			old.Changes, next = len(changes), v.Spec
			all = append(all, old)
		}
		return all, nil
	})
}

// addRolloutRoutes adds the routes that control the update of a tree.
func (s *Server) addRolloutRoutes() {
	addRoute(s, read, access.View, newGetOperation("versions", "/v1/trees/{name}/versions", "trees", "List the revisions of a tree file that are kept, and what changed after each"), s.getVersions)
	for verb, summary := range map[tree.RolloutVerb]string{
		tree.RolloutPause:  "Pause the update of a tree, so that no more children are updated",
		tree.RolloutResume: "Continue the update of a tree that was paused or has halted",
		tree.RolloutRevert: "Roll a tree back to its previous revision",
	} {
		addRoute(s, write, access.Operate, newOperation(http.MethodPost, "rollout-"+string(verb), "/v1/rollout/"+string(verb), "trees", summary),
			func(ctx context.Context, in *verbInput) (*answer[Done], error) {
				if in.Body.Version > 0 && verb != tree.RolloutRevert {
					return nil, badRequest("only revert takes a version, not %s", verb)
				}
				if err := s.checkRolloutAllowed(ctx, verb, in.Body); err != nil {
					return nil, err
				}
				cmd := fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: fsm.VerbRollout + string(verb), Path: in.Body.Path, Version: in.Body.Version}}
				return s.submitCommand(ctx, in.Written, cmd, "rollout "+string(verb)+" of "+in.Body.Path+" is accepted")
			})
	}
}
