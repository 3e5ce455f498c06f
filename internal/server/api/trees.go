package api

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/treeinfo/wellknown"
	"github.com/selfware/selfware/internal/wire/applynote"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

type changesInput struct {
	Written
	Body apitype.Changes
}

func (s *Server) changeTrees(ctx context.Context, in *changesInput) (*answer[apitype.Done], error) {
	if len(in.Body.Apply)+len(in.Body.Delete) == 0 {
		return nil, badRequest("there is no tree to change: give apply, delete or both")
	}
	if len(in.Body.Apply) == 0 && in.Body.Message != "" {
		return nil, badRequest("a message is stored with a new revision, but there is no file to apply")
	}
	trees, err := parseTreeFiles(in.Body.Apply)
	if err != nil {
		return nil, err
	}
	cmd := fsm.Command{Type: fsm.TypeBatch, Message: in.Body.Message, Baselines: baselinesToSkipCheck(in.Body.SkipSiteCheck, trees...)}
	notes, together := make([][]applynote.Note, len(trees)), s.newFileSet(trees)
	for i := range trees {
		if err := checkDatabasesRunOnce(trees[i]); err != nil {
			return nil, err
		}
		s.adoptRules(&trees[i])
		encrypted, err := s.encryptValuesToApply(ctx, &trees[i])
		if err != nil {
			return nil, err
		}
		if err := s.checkPlacement(decide.CheckPlacement, &trees[i]); err != nil {
			return nil, err
		}
		if err := s.keepEnvFormats(ctx, &trees[i]); err != nil {
			return nil, err
		}
		cmd.Encrypted = append(cmd.Encrypted, encrypted...)
		cmd.Batch = append(cmd.Batch, fsm.Command{Type: fsm.TypeApplyTree, Tree: &trees[i]})
		notes[i] = s.applyNotes(ctx, &trees[i], together)
	}
	for _, name := range in.Body.Delete {
		cmd.Batch = append(cmd.Batch, fsm.Command{Type: fsm.TypeDeleteTree, Name: name})
	}
	deleteNote := s.deleteNote(in.Body.Delete...)
	if len(trees) == 0 {
		return s.submitWithNote(ctx, in.Written, cmd, describeDeleted(in.Body.Delete), deleteNote)
	}
	done, err := s.submitAndDescribe(ctx, in.Written, cmd, func(r fsm.Result) string {
		decisions := make(map[string][]tree.Decision)
		for _, d := range r.Decisions {
			decisions[tree.TreeName(d.Path)] = append(decisions[tree.TreeName(d.Path)], d)
		}
		var sentences []string
		for i := range trees {
			r.Decisions = decisions[trees[i].Name]
			text, _ := s.describeApplied(trees[i].Name, in.Body.Message, r)
			sentences = append(sentences, applynote.AppendToMessage(text, notes[i]))
		}
		return textutil.JoinClauses(strings.Join(sentences, ". "), describeDeleted(in.Body.Delete), deleteNote)
	})
	if err != nil {
		return nil, err
	}
	s.completeNotes(&done.Body, slices.Concat(notes...), trees...)
	return done, nil
}

// checkPlacement refuses a tree file that pins a child to nodes on which it would not start.
func (s *Server) checkPlacement(check func(fsm.View, *tree.Spec) error, next *tree.Spec) (err error) {
	s.cluster.Machine().View(func(v fsm.View) { err = check(v, next) })
	return err
}

// checkDatabasesRunOnce refuses a tree file in which two servers of a database would write to the same files.
func checkDatabasesRunOnce(file tree.Spec) error {
	if err := wellknown.CheckDatabasesRunOnce(file); err != nil {
		return badRequest("%v", err)
	}
	return nil
}

// describeDeleted says that the trees are being deleted, or returns "" if there are none.
func describeDeleted(names []string) string {
	switch len(names) {
	case 0:
		return ""
	case 1:
		return "tree " + names[0] + " is being deleted"
	}
	return "trees " + strings.Join(names, ", ") + " are being deleted"
}

// parseTreeFile parses a file of a request. It does not build a tree that is too large for the log.
func parseTreeFile(name string, data []byte) (tree.Spec, error) {
	parsed, err := spec.ParseRequest(name, data)
	if errors.Is(err, spec.ErrTooLarge) {
		metrics.LimitEntry.Reached()
	}
	return parsed, err
}

// parseTreeFiles parses the files of one request. An error says which file has the mistake.
func parseTreeFiles(files []string) ([]tree.Spec, error) {
	trees := make([]tree.Spec, len(files))
	for i, file := range files {
		var err error
		if trees[i], err = parseTreeFile(fmt.Sprintf("apply[%d]", i), []byte(file)); err != nil {
			return nil, err
		}
	}
	return trees, nil
}

// fileSet has the tree files of one request, and the tables that the notes about all of them share.
type fileSet struct {
	specs     map[string]*tree.Spec     // by tree
	addresses map[string][]tree.Address // by tree
	// routes has the routes that the cluster has before the request. It is nil unless one of the files has a URL.
	routes []site.Route
}

func (s *Server) newFileSet(trees []tree.Spec) fileSet {
	set := fileSet{specs: make(map[string]*tree.Spec, len(trees)), addresses: make(map[string][]tree.Address, len(trees))}
	for i := range trees {
		set.specs[trees[i].Name], set.addresses[trees[i].Name] = &trees[i], trees[i].Addresses()
	}
	if slices.ContainsFunc(trees, func(file tree.Spec) bool { return len(file.Routes()) > 0 }) {
		s.cluster.Machine().View(func(v fsm.View) { set.routes = v.Routes() })
	}
	return set
}

func (p *stateReader) awaitedPaths(tree string) []apitype.Awaited {
	var all []apitype.Awaited
	for _, a := range p.v.Awaits(tree) {
		a.Why = p.names.replaceIDs(a.Why)
		all = append(all, apitype.Awaited(a))
	}
	return all
}

// describeAfterWait says what a child waits for because of its tree's "after" list, or returns "". A
// child that was already ordered to start does not wait.
func (p *stateReader) describeAfterWait(c tree.Status) string {
	switch c.Phase {
	case tree.PhasePending, tree.PhaseBackoff, tree.PhaseStarting:
	default:
		return ""
	}
	t := p.v.Tree(tree.TreeName(c.Path))
	if _, _, ordered := t.Order(c.Path); ordered || len(t.WaitsFor()) == 0 {
		return ""
	}
	return "waits for " + strings.Join(t.WaitsFor(), ", ")
}

// missingAfterNotes returns a note for each path in an "after" list that does not exist, and will not
// exist once the other trees are applied.
func missingAfterNotes(v fsm.View, after []string, others map[string]*tree.Spec) []string {
	var notes []string
	for _, path := range after {
		name := tree.TreeName(path)
		why, absent := "there is no tree "+name+" yet", true
		if t := v.Tree(name); t != nil {
			why, absent = t.NotUp(path)
		}
		if other := others[name]; other != nil && absent {
			if t, err := core.NewTree(*other); err == nil {
				why, absent = t.NotUp(path)
			}
		}
		if absent {
			notes = append(notes, "it will wait for "+path+": "+why)
		}
	}
	return notes
}

// applyNotes describes the effects of the "after" list, the ports and the volumes in a file that has not been
// applied yet. together has all files of the request.
func (s *Server) applyNotes(ctx context.Context, next *tree.Spec, together fileSet) (notes []applynote.Note) {
	s.cluster.Machine().View(func(v fsm.View) {
		notes = slices.Concat(
			applynote.WithCode(applynote.After, missingAfterNotes(v, next.After, together.specs)...),
			applynote.WithCode(applynote.Ports, s.portNotes(v, next, together.addresses)...),
			applynote.WithCode(applynote.Ports, closedListenNotes(v, next)...),
			applynote.WithCode(applynote.Networks, networkNotes(v, next)...),
			level9RuleNotes(v, next),
			plainPasswordNotes(v, next),
			applynote.WithCode(applynote.Volumes, volumeNotes(v, next)...),
			applynote.WithCode(applynote.KeptRun, keptRunNotes(v, next)...),
			applynote.WithCode(applynote.Hosts, s.urlNotes(v, next, together.routes, requestInfoOf(ctx).rights)...),
			s.pauseNotes(v, next),
		)
	})
	return notes
}
