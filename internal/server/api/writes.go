package api

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/preview"
	"github.com/selfware/selfware/internal/wire/action"
	"github.com/selfware/selfware/internal/wire/applynote"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
	"github.com/selfware/selfware/view"
)

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// defaultAuthor is recorded as the author of a write if the client gives no name.
const defaultAuthor = "api"

// submitCommand writes a command to the log. The first node has already set its request id, so that a
// repeated request gets the answer of the first.
func (s *Server) submitCommand(ctx context.Context, in Written, cmd fsm.Command, message string) (*answer[apitype.Done], error) {
	return s.submitWithNote(ctx, in, cmd, message, "")
}

// submitWithNote is like submitCommand, and ends the answer with a note, which may be empty.
func (s *Server) submitWithNote(ctx context.Context, in Written, cmd fsm.Command, message, note string) (*answer[apitype.Done], error) {
	return s.submitAndDescribe(ctx, in, cmd, s.describeWithNote(message, note))
}

// describeWithNote returns a function that describes a result with message, and ends with a note, which may be empty.
func (s *Server) describeWithNote(message, note string) func(fsm.Result) string {
	return func(r fsm.Result) string { return textutil.JoinClauses(s.describeResult(r, message), note) }
}

// recordedAuthor returns the name under which a write is recorded. The node determines it; By is only
// what the caller claims.
func (in Written) recordedAuthor(ctx context.Context) string {
	rights, says := requestInfoOf(ctx).rights, cmp.Or(in.By, defaultAuthor)
	if rights.Name != "" && says == defaultAuthor {
		says = ""
	}
	return rights.Record(says)
}

// submitAndDescribe is like submitCommand, but calls describe to build the message from the result.
func (s *Server) submitAndDescribe(ctx context.Context, in Written, cmd fsm.Command, describe func(fsm.Result) string) (*answer[apitype.Done], error) {
	cmd.Request, cmd.By = in.Key, in.recordedAuthor(ctx)
	r, err := s.submitWithFiles(ctx, cmd)
	if err != nil {
		return nil, err
	}
	return &answer[apitype.Done]{r.Index, apitype.Done{Index: r.Index, Message: s.hideOtherPaths(requestInfoOf(ctx).rights.Tree, describe(r))}}, nil
}

// commandFor returns the command that carries out an action in the current state.
func (s *Server) commandFor(a view.Action) (cmd fsm.Command, err error) {
	s.cluster.Machine().View(func(v fsm.View) { cmd, err = preview.Command(v, a) })
	return cmd, err
}

// submitAction is like submitAndDescribe, for the command of an action.
func (s *Server) submitAction(ctx context.Context, in Written, a view.Action, describe func(fsm.Result) string) (*answer[apitype.Done], error) {
	cmd, err := s.commandFor(a)
	if err != nil {
		return nil, err
	}
	return s.submitAndDescribe(ctx, in, cmd, describe)
}

// describeResult describes what a command did. The result of a repeated request has no decisions; those
// of the first request are in the events.
func (s *Server) describeResult(r fsm.Result, what string) string {
	switch n := len(r.Decisions); {
	case n == 0:
		return what
	case n == 1, verbTakesReason[string(r.Decisions[0].Verdict)]: // the first decision is the one asked for, the others follow from it
		return what + ": " + s.currentNodeNames().replaceIDs(r.Decisions[0].Sentence)
	default:
		return what + describeChildCount(r.Decisions)
	}
}

// describeChildCount returns a clause that counts the children which the decisions are about, or ""
// if they are about whole trees only. It leaves out extra instances, and the parent of the instances in a scale.
func describeChildCount(decisions []tree.Decision) string {
	affected := make(map[string]bool)
	for _, d := range decisions {
		if d.Path != tree.TreeName(d.Path) && d.Verdict != tree.VerdictScale {
			affected[d.Path] = true
		}
	}
	for _, d := range decisions {
		if d.Cause.Kind == tree.CauseExtra {
			delete(affected, d.Path)
		}
	}
	switch len(affected) {
	case 0:
		return ""
	case 1:
		return ": 1 child is affected"
	}
	return fmt.Sprintf(": %d children are affected", len(affected))
}

// Expected is the condition for a write to a tree.
type Expected struct {
	IfMatch     string `header:"If-Match" maxLength:"256" doc:"ETag that the tree file must have, as its spec or a plan gives it; otherwise nothing is done (412)"`
	IfNoneMatch string `header:"If-None-Match" maxLength:"256" doc:"Only *, which means that there must be no such tree"`
}

// requiredTag returns the tag that the tree must have, or "" if there is no condition.
func (e Expected) requiredTag() (string, error) {
	tag, quoted := strings.CutPrefix(e.IfMatch, `"`)
	tag, closed := strings.CutSuffix(tag, `"`)
	switch {
	case e.IfNoneMatch == "*" && e.IfMatch == "":
		return fsm.TagNone, nil
	case e.IfNoneMatch != "":
		return "", badRequest("If-None-Match can only be *, and without If-Match")
	case e.IfMatch == "":
		return "", nil
	case quoted && closed && tag != "" && tag != fsm.TagNone && !strings.Contains(tag, `"`):
		return tag, nil
	}
	return "", badRequest("If-Match must be one ETag of a tree in quotes, not %s", e.IfMatch)
}

type applyInput struct {
	Written
	Expected
	File
	Name    string `path:"name" maxLength:"64" doc:"Name of the tree, the same as in the file"`
	Message string `query:"message" maxLength:"512" doc:"A note that is stored with the new revision, and that every role can read"`

	SkipSiteCheck bool `query:"skip_site_check" doc:"Do not judge this update by the answers of its sites, as for a maintenance page"`
	Compose       bool `query:"compose" doc:"The file was converted from a Compose project, so the rules for the updates of such projects apply"`

	Variables string `query:"variables" maxLength:"49152" doc:"The names of the variables that had values in that project, separated by spaces. They are stored with the revision"`
}

func (s *Server) applyTree(ctx context.Context, in *applyInput) (*answer[apitype.Done], error) {
	file, err := parseTreeFile(in.Name+".yaml", in.RawBody)
	if err != nil {
		return nil, err
	}
	if file.Name != in.Name {
		return nil, badRequest("the file describes the tree %q, but it was sent as %q; one of the two is wrong", file.Name, in.Name)
	}
	tag, err := in.requiredTag()
	if err != nil {
		return nil, err
	}
	if err := checkRevisionMessage(in.Message); err != nil {
		return nil, err
	}
	if err := checkDatabasesRunOnce(file); err != nil && !in.Compose { // the conversion has its own check, which a project can turn off
		return nil, err
	}
	s.adoptRules(&file)
	encrypted, err := s.encryptValuesToApply(ctx, &file)
	if err != nil {
		return nil, err
	}
	if err := s.checkPlacement(decide.CheckPlacement, &file); err != nil {
		return nil, err
	}
	if err := s.keepEnvFormats(ctx, &file); err != nil {
		return nil, err
	}
	notes, revision := s.applyNotes(ctx, &file, s.newFileSet([]tree.Spec{file})), 0
	cmd := fsm.Command{Type: fsm.TypeApplyTree, Tree: &file, If: tag, Encrypted: encrypted, Message: in.Message, Baselines: baselinesToSkipCheck(in.SkipSiteCheck, file)}
	cmd.Compose, cmd.Variables = in.Compose, strings.Fields(strings.ToValidUTF8(in.Variables, " "))
	done, err := s.submitAndDescribe(ctx, in.Written, cmd, func(r fsm.Result) (text string) {
		text, revision = s.describeApplied(in.Name, in.Message, r)
		return applynote.AppendToMessage(text, notes)
	})
	if err != nil {
		return nil, err
	}
	done.Body.Revision = revision
	s.completeNotes(&done.Body, notes, file)
	return done, nil
}

type treeInput struct {
	Written
	Expected
	Name string `path:"name" maxLength:"64" doc:"Name of the tree"`
}

func (s *Server) deleteTree(ctx context.Context, in *treeInput) (*answer[apitype.Done], error) {
	tag, err := in.requiredTag()
	if err != nil {
		return nil, err
	}
	cmd := fsm.Command{Type: fsm.TypeDeleteTree, Name: in.Name, If: tag}
	return s.submitWithNote(ctx, in.Written, cmd, "tree "+in.Name+" is being deleted", s.deleteNote(in.Name))
}

// verbTakesReason holds the verbs that accept a reason.
var verbTakesReason = verbsWithReason()

func verbsWithReason() map[string]bool {
	verbs := make(map[string]bool)
	for _, name := range action.Names() {
		if op := action.Find(name); op.TakesReason && op.Route == "/v1/"+name {
			verbs[name] = true
		}
	}
	return verbs
}

type verbInput struct {
	Written
	Body apitype.Ask
}

// childActionHandler returns the handler of the route for an action on a child.
func (s *Server) childActionHandler(verb string) handler[verbInput, answer[apitype.Done]] {
	return func(ctx context.Context, in *verbInput) (*answer[apitype.Done], error) {
		return s.runChildAction(ctx, verb, in)
	}
}

func (s *Server) runChildAction(ctx context.Context, verb string, in *verbInput) (*answer[apitype.Done], error) {
	operation := action.Find(verb)
	if in.Body.To != "" && operation.Argument != action.To {
		return nil, badRequest("only move takes a node to go to, not %s", verb)
	}
	if in.Body.Why != "" && !verbTakesReason[verb] {
		return nil, badRequest("only %s takes a reason, not %s", strings.Join(sortedKeys(verbTakesReason), ", "), verb)
	}
	if in.Body.Group && !operation.TakesGroup {
		return nil, badRequest("only restart and move can include a group, not %s", verb)
	}
	if err := checkRestartMode(verb, in.Body); err != nil {
		return nil, err
	}
	cmd, err := s.commandFor(view.Action{
		Operation: verb, Target: in.Body.Path, To: in.Body.To, Why: in.Body.Why, Group: in.Body.Group, Rolling: in.Body.Rolling, AtOnce: in.Body.AtOnce,
	})
	if err == nil && verb == "move" {
		s.cluster.Machine().View(func(v fsm.View) { err = checkImageMove(v, in.Body.Path, in.Body.To) })
	}
	if err != nil {
		return nil, err
	}
	what := verb + " of " + in.Body.Path + " is accepted"
	if in.Body.Group {
		return s.submitAndDescribe(ctx, in.Written, cmd, func(r fsm.Result) string { return s.describeGroupResult(r, what) })
	}
	var volumes volumeMove
	if verb == "move" {
		volumes = s.predictVolumeMove(in.Body)
	}
	var namesCaller bool
	done, err := s.submitAndDescribe(ctx, in.Written, cmd, func(r fsm.Result) string {
		namesCaller = slices.ContainsFunc(r.Decisions, func(d tree.Decision) bool { return d.Cause.Kind == tree.CauseOperator })
		return volumes.addToAnswer(cmp.Or(describeTurns(verb, in.Body.Path, r.Decisions), s.describeResult(r, what)), in.Body)
	})
	if err == nil && verb == "move" && !namesCaller { // it has begun or cancelled a move of volumes
		s.recordAction(ctx, in.Written, fsm.AuditMove, in.Body.Path)
	}
	if err == nil && operation.TakesGroup {
		done.Body.Siblings = s.siblingsRestartedWith(in.Body.Path)
	}
	return done, err
}

// describeGroupResult is like describeResult, for a child that restarts or moves with its group. It adds
// the number of other children.
func (s *Server) describeGroupResult(r fsm.Result, what string) string {
	own := slices.DeleteFunc(slices.Clone(r.Decisions), func(d tree.Decision) bool { return d.Cause.Kind == tree.CauseGroup })
	others := len(r.Decisions) - len(own)
	r.Decisions = own
	what = s.describeResult(r, what)
	if others > 0 {
		what += fmt.Sprintf("; with its group: %d more", others)
	}
	return what
}

// siblingsRestartedWith lists the siblings that would restart with a child if it crashed.
func (s *Server) siblingsRestartedWith(path string) (paths []string) {
	s.cluster.Machine().View(func(v fsm.View) {
		if t := v.Tree(tree.TreeName(path)); t != nil {
			paths = t.Siblings(path)
		}
	})
	return paths
}

type nodeInput struct {
	Written
	Node string `path:"node" maxLength:"256" doc:"Node, by name or id"`
}

// nodeID returns the id of a node that is given by name or id. An unknown node is returned unchanged, so
// that the state machine refuses it.
func (s *Server) nodeID(nameOrID string) string {
	s.cluster.Machine().View(func(v fsm.View) {
		if n, err := v.Node(nameOrID); err == nil {
			nameOrID = n.ID
		}
	})
	return nameOrID
}

type drainInput struct {
	Written
	Node string `path:"node" maxLength:"256" doc:"Node, by name or id"`
	Body *apitype.Drain
}

func (s *Server) drainNode(ctx context.Context, in *drainInput) (*answer[apitype.Done], error) {
	a := view.Action{Operation: "drain", Target: in.Node, Force: in.Body != nil && in.Body.Force}
	note := s.volumeNote(func(v fsm.View) string { return describeBackupsOn(v, in.Node) })
	return s.submitAction(ctx, in.Written, a, s.describeWithNote("node "+in.Node+" is draining", note))
}

func (s *Server) undrainNode(ctx context.Context, in *nodeInput) (*answer[apitype.Done], error) {
	a := view.Action{Operation: "undrain", Target: in.Node}
	return s.submitAction(ctx, in.Written, a, s.describeWithNote("node "+in.Node+" accepts children again", ""))
}

func (s *Server) removeNode(ctx context.Context, in *leaveInput) (*answer[apitype.Done], error) {
	if in.Body == nil || !in.Body.Stolen {
		if err := s.checkNoStrandedCopies(in.Node); err != nil {
			return nil, err
		}
	}
	if in.Body != nil && len(in.Body.Lose) > 0 {
		return s.removeNodeWithVolumes(ctx, in)
	}
	images := s.volumeNote(func(v fsm.View) string { return s.describeImagesOn(v, in.Node) })
	if err := s.cluster.Leave(in.withAuthor(ctx), in.Node, in.Key); err != nil {
		return nil, s.toProblemWithDefault(err, apitype.CodeRefused)
	}
	return s.doneAnswer(textutil.JoinClauses(describeLeft(in.Node), images)), nil
}

func describeLeft(node string) string {
	return "node " + node + " has left the cluster; if it is still running, it exits by itself"
}

func (s *Server) forgetNode(ctx context.Context, in *nodeInput) (*answer[apitype.Done], error) {
	cmd := fsm.Command{Type: fsm.TypeForget, Node: &fsm.NodeRef{ID: s.nodeID(in.Node)}}
	return s.submitCommand(ctx, in.Written, cmd, "node "+in.Node+" is no longer listed")
}

func (s *Server) doneAnswer(message string) *answer[apitype.Done] {
	index := s.replicaIndex()
	return &answer[apitype.Done]{index, apitype.Done{Index: index, Message: message}}
}

type transferInput struct {
	By   string `header:"X-Selfware-By" default:"api" maxLength:"256" doc:"Name of the caller, which is recorded in the events"`
	Body *apitype.Transfer
}

func (s *Server) transferLeadership(ctx context.Context, in *transferInput) (*answer[apitype.Done], error) {
	to := ""
	if in.Body != nil {
		to = in.Body.To
	}
	s.recordAction(ctx, Written{By: in.By}, fsm.AuditTransfer, message.Clip(to, tree.MaxWhy)) // afterwards this node cannot write to the log
	if err := s.cluster.Transfer(ctx, to); err != nil {
		return nil, s.toProblemWithDefault(err, apitype.CodeRefused)
	}
	return s.doneAnswer("leadership goes to " + cmp.Or(to, "the most advanced voter")), nil
}

func (s *Server) saveSnapshot(ctx context.Context, _ *struct{}) (*rawAnswer, error) {
	state, err := s.cluster.SaveSnapshot(ctx)
	if err != nil {
		return nil, err
	}
	return &rawAnswer{Index: s.replicaIndex(), ContentType: "application/octet-stream", Body: apitype.SealSnapshot(state)}, nil
}
