package fsm

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// TagNone is the tag for a tree that does not exist.
const TagNone = "none"

// Tag returns a hash of a spec, for use as the condition of a request. Specs with the same tag have
// the same file.
func Tag(spec tree.Spec) string {
	spec.HasLevel9Rules = false
	data, err := encMode.Marshal(spec)
	if err != nil {
		panic(err) // it came from an entry, or from a file that fits into one
	}
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:16])
}

// CheckTag returns the error that a request with this condition on a tree would get, or nil.
func (v View) CheckTag(name, wantTag string) error { return v.s.checkTreeTag(name, wantTag) }

// checkTreeTag refuses a request if somebody has changed the tree since the author of the request read
// it (compare-and-set).
func (s *state) checkTreeTag(name, wantTag string) error {
	now := TagNone
	if t := s.trees[name]; wantTag != "" && t != nil {
		now = Tag(t.Spec())
	}
	switch {
	case wantTag == "" || wantTag == now:
		return nil
	case now == TagNone:
		return message.Refuse(ErrChanged, "tree.changed.none", plainText(name))
	case wantTag == TagNone:
		return message.Refuse(ErrChanged, "tree.changed.there", plainText(name), text(now))
	}
	return message.Refuse(ErrChanged, "tree.changed", plainText(name), text(now), plainText(wantTag))
}

// applyTree creates a tree, or edits the existing tree with the same name.
func (s *state) applyTree(c *Command) Result {
	if err := s.checkTreeTag(c.Tree.Name, c.If); err != nil {
		return Result{Err: err}
	}
	return s.checkAndApplyEdit(tree.Edit{
		Spec: *c.Tree, By: c.By, Message: c.Message, Compose: c.Compose, Variables: c.Variables,
		Baseline: site.FindBaseline(c.Baselines, c.Tree.Name),
	})
}

// checkAndApplyEdit is like createOrEditTree, but first checks the spec against the rest of the cluster.
func (s *state) checkAndApplyEdit(edit tree.Edit) Result {
	spec := &edit.Spec
	check := &specCheck{s: s, next: specsByName{spec.Name: spec}}
	if err := check.checkTotals(); err != nil {
		return Result{Err: err}
	}
	if err := check.checkAgainstCluster(spec); err != nil {
		return Result{Err: err}
	}
	if err := (View{s: s}).CheckEncryptedExist(spec); err != nil {
		return Result{Err: err}
	}
	return s.createOrEditTree(edit)
}

// AdoptRules gives a spec the rules of the cluster's level, as every apply does. Call it to predict the effects of an apply.
func (v View) AdoptRules(spec *tree.Spec) {
	if v.s.oldRulesLackAdoption() {
		*spec = spec.WithWrittenParallel(false) // without waves, the key means what its default means
		return
	}
	spec.HasLevel9Rules = true
}

// createOrEditTree gives the edit to its tree, or creates the tree if there is none. It sets edit.Members.
func (s *state) createOrEditTree(edit tree.Edit) (res Result) {
	if edit.Restores == 0 {
		View{s: s}.AdoptRules(&edit.Spec)
	}
	edit.Members = s.membersFor(&edit.Spec)
	if t := s.trees[edit.Spec.Name]; t != nil {
		res = s.editTree(t, edit)
	} else {
		res = s.createTree(edit)
	}
	if s.oldRulesLackClosedListen() {
		return res
	}
	if t := s.trees[edit.Spec.Name]; t != nil && res.Err == nil && edit.Restores == 0 {
		t.CloseListen()
	}
	return res
}

// specsByName holds the specs that one command applies, by tree name.
type specsByName map[string]*tree.Spec

// membersFor returns the nodes of the cluster if spec has children with each_node, and nil otherwise.
func (s *state) membersFor(spec *tree.Spec) []tree.Member {
	if spec.EachNode() {
		return s.clusterMembers(spec.HasLevel9Rules)
	}
	return nil
}

// checkChildLimit refuses specs that would take the cluster above MaxLives children.
func (s *state) checkChildLimit(next specsByName) error {
	n := s.countChildrenExcept(next)
	for _, spec := range next { // order-free: a sum
		n += spec.SizeOn(len(s.membersFor(spec)))
		if t := s.trees[spec.Name]; t != nil {
			n += t.CountNamesAboveMax(spec)
		}
	}
	if n > MaxLives {
		return refusalError("cluster.children", numberText(n), numberText(MaxLives))
	}
	return nil
}

func (s *state) editTree(t *core.Tree, edit tree.Edit) Result {
	after := t.Spec().After
	ds, err := s.stepTree(t, edit)
	if err == nil && !slices.Equal(after, edit.Spec.After) {
		s.rebuildGraph()
	}
	if err == nil {
		s.pruneEncrypted(edit.Spec.Name)
		s.clearStartFailures(t, edit.Spec.Name)
		s.appendTreeRecord("tree.applied", edit.Spec.Name, edit.By)
	}
	return Result{Err: err, Decisions: ds}
}

func (s *state) createTree(edit tree.Edit) Result {
	spec, by, members := &edit.Spec, edit.By, edit.Members
	if len(s.trees) >= MaxTrees {
		return Result{Err: refusalError("cluster.trees", numberText(MaxTrees))}
	}
	t, err := core.NewTreeIn(*spec, members, secretsOfTree(s.secrets, spec.Name))
	if err != nil {
		return Result{Err: refusalError("spec", message.Of(err))}
	}
	t.SetCompose(edit.Compose)
	t.SetVariables(edit.Variables)
	s.trees[spec.Name] = t
	s.keepOwnCertificates(t, nil)
	if len(spec.After) > 0 {
		s.rebuildGraph()
	}
	s.clearStartFailures(t, spec.Name)
	s.appendTreeRecord("tree.new", spec.Name, by)
	ds, err := s.stepTree(t, tree.Start{Path: spec.Name})
	t.SetCreator(by, edit.Message)
	return Result{Err: err, Decisions: ds}
}

func unknownTreeError(name string) error {
	return message.Refuse(ErrUnknownTree, "tree.unknown", plainText(name))
}

// countChildrenExcept counts the children of all trees, except for the children that the new specs
// replace.
func (s *state) countChildrenExcept(next specsByName) (n int) {
	for _, t := range s.trees { // order-free: a sum
		_, leaving := t.Size()
		n += leaving
		if next[t.Name()] == nil {
			n += t.Most()
		}
	}
	return n
}

func (s *state) deleteTree(c *Command) Result {
	t := s.trees[c.Name]
	if t == nil {
		return Result{Err: unknownTreeError(c.Name)}
	}
	if err := s.checkTreeTag(c.Name, c.If); err != nil {
		return Result{Err: err}
	}
	ds, err := s.stepTree(t, tree.Delete{By: c.By})
	return Result{Err: err, Decisions: ds}
}

func (s *state) applyVerb(v *Verb, by string) Result {
	t := s.trees[tree.TreeName(v.Path)]
	if t == nil {
		return Result{Err: unknownTreeError(tree.TreeName(v.Path))}
	}
	if v.Version > 0 {
		return s.revertToVersion(t, v, by)
	}
	if v.Verb == VerbRollout+string(tree.RolloutRevert) && v.Path == t.Name() {
		switch version, err := t.RevertTarget(); {
		case err != nil:
			return Result{Err: err}
		case version > 0:
			return s.revertToVersion(t, &Verb{Verb: v.Verb, Path: v.Path, Version: version}, by)
		}
	}
	in, err := s.inputForVerb(v, by)
	if err != nil {
		return Result{Err: err}
	}
	if v.Verb != VerbAdvance && v.Verb != VerbRetry && v.Verb != VerbStandIn {
		s.clearStartFailures(t, v.Path)
	}
	if v.Verb == VerbAdvance && s.extendDeadlinesIfConverting(t.Name()) {
		ds, _ := s.stepTree(t, in) // stale if only a deadline was due
		return Result{Decisions: ds}
	}
	if move, isMove := in.(tree.Move); isMove && len(s.volumesByPath) > 0 {
		return s.moveWithVolumes(t, move)
	}
	ds, err := s.stepTree(t, in)
	return Result{Err: err, Decisions: ds}
}

// dropRevisions forgets previous revisions of a tree. From then on, the stores may delete their files (P21).
func (s *state) dropRevisions(name string, numbers []int, by string) Result {
	t := s.trees[name]
	if t == nil {
		return Result{Err: unknownTreeError(name)}
	}
	s.copyTreeForImages(t)
	for _, number := range t.DropVersions(numbers) {
		dropped := newMessage("tree.revision-dropped", text(t.Name()), numberText(number), plainText(by))
		s.appendRecord(Record{Kind: KindTree, Sentence: s.storedText(dropped)})
	}
	s.pruneEncrypted(t.Name())
	s.indexes.markTreeTouched(t.Name())
	return Result{}
}

// revertToVersion applies a previous revision of a tree's spec again.
func (s *state) revertToVersion(t *core.Tree, v *Verb, by string) Result {
	if v.Verb != VerbRollout+string(tree.RolloutRevert) {
		return Result{Err: refusalError("verb", plainText(v.Verb))}
	}
	var kept []string
	versions := t.Versions()
	if t.HasKeptCode() { // the revert then ends the mix
		versions = append(slices.Clip(versions), core.Version{Number: t.Version(), Spec: t.Spec()})
	}
	for _, old := range versions {
		if old.Number == v.Version {
			spec, _, err := t.KeepProtections(old.Spec)
			if err != nil {
				return Result{Err: err}
			}
			if spec.HasLevel9Rules != old.Spec.HasLevel9Rules && Tag(spec) == Tag(t.Spec()) && !t.HasKeptCode() {
				return Result{Err: refusalError("revert.same", numberText(old.Number))}
			}
			return s.checkAndApplyEdit(tree.Edit{Spec: spec, By: fmt.Sprintf("%s (version %d again)", by, old.Number), Restores: old.Number})
		}
		kept = append(kept, strconv.Itoa(old.Number))
	}
	return Result{Err: refusalError("version.unknown", numberText(v.Version), text(t.Name()), numberText(t.Version()), text(strings.Join(kept, ", ")))}
}

// Verbs for the rollout of a tree. The leader proposes VerbAdvance. An operator's verb is VerbRollout
// followed by a tree.RolloutVerb.
const (
	VerbAdvance = "advance"
	VerbRollout = "rollout-"
)

// The leader proposes these verbs for a child.
const (
	VerbRetry   = "retry"    // starts a child that waits for a retry at once
	VerbStandIn = "stand-in" // starts an extra instance beside an instance whose node is suspect
)

// scalePool changes the number of instances of a pool or of replicas. Only replicas can take the cluster above
// MaxLives, because a pool was counted with its Max when the tree was applied.
func (s *state) scalePool(in *Scale, by string) Result {
	t := s.trees[tree.TreeName(in.Path)]
	if t == nil {
		return Result{Err: unknownTreeError(tree.TreeName(in.Path))}
	}
	c, found := t.Find(in.Path)
	hasReplicas := found && c.Spec() != nil && c.Spec().Replicas > 0
	getsReplicas := found && c.Worker()
	if hasReplicas || getsReplicas {
		if total := s.countChildrenExcept(nil) + min(in.Size, tree.MaxChildren) - c.Len(); in.Size > c.Len() && total > MaxLives {
			return Result{Err: refusalError("cluster.children", numberText(total), numberText(MaxLives))}
		}
	}
	ds, err := s.stepTree(t, tree.Scale{Path: in.Path, Size: in.Size, By: by})
	return Result{Err: err, Decisions: ds}
}

func (s *state) inputForVerb(v *Verb, by string) (tree.Input, error) {
	switch v.Verb {
	case "start":
		return tree.Start{Path: v.Path, By: by}, nil
	case "stop":
		return tree.Stop{Path: v.Path, By: by}, nil
	case "restart":
		return tree.Restart{Path: v.Path, By: by, Group: v.Group, Rolling: v.Rolling, AtOnce: v.AtOnce}, nil
	case "move":
		return s.inputForMove(v, by)
	case "pause":
		return tree.Pause{Path: v.Path, By: by, Why: v.Why}, nil
	case "resume":
		return tree.Resume{Path: v.Path, By: by, Why: v.Why, Draining: s.drainingNodeIDs()}, nil
	case "reset":
		return tree.Reset{Path: v.Path, By: by, Why: v.Why}, nil
	case VerbAdvance:
		return tree.Advance{}, nil
	case VerbRetry:
		return tree.Retry{Path: v.Path, Use: v.Use}, nil
	case VerbStandIn:
		return tree.StandIn{Path: v.Path}, nil
	}
	if word, ok := strings.CutPrefix(v.Verb, VerbRollout); ok {
		return tree.Rollout{Path: v.Path, Verb: tree.RolloutVerb(word), By: by}, nil
	}
	return nil, refusalError("verb", plainText(v.Verb))
}

func (s *state) inputForMove(v *Verb, by string) (tree.Input, error) {
	if v.To == "" {
		return tree.Move{Path: v.Path, By: by, Group: v.Group}, nil
	}
	n, err := s.findNode(v.To)
	switch {
	case err != nil:
		return nil, err
	case n.State != NodeAlive:
		return nil, refusalError("move.down", plainText(n.Name), text(n.State))
	case n.Draining:
		return nil, refusalError("move.draining", plainText(n.Name))
	case n.Stopping:
		return nil, refusalError("move.stopping", plainText(n.Name))
	case n.Paused != nil:
		return nil, refusalError("move.paused", plainText(n.Name))
	case n.Suspect:
		return nil, refusalError("move.suspect", plainText(n.Name))
	}
	return tree.Move{Path: v.Path, To: n.ID, By: by, Group: v.Group}, nil
}

// drainingNodeIDs returns the ids of the nodes that are being drained or are shutting down.
func (s *state) drainingNodeIDs() (ids []string) {
	for _, id := range s.nodeIDs() {
		if n := s.nodes[id]; n.Draining || n.Stopping {
			ids = append(ids, id)
		}
	}
	return ids
}
