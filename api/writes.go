package api

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/action"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// nobody is who asks if the client does not say it.
const nobody = "api"

// submit writes a command to the log. The first node has already set its request id, so that a
// repeated request gets the answer of the first.
func (s *Server) submit(ctx context.Context, in Written, cmd fsm.Command, what string) (*answer[Done], error) {
	return s.submitted(ctx, in, cmd, func(r fsm.Result) string { return s.message(r, what) })
}

// author is the name under which a write is recorded. The node decides it; By is only what the caller says.
func (in Written) author(ctx context.Context) string {
	rights, says := visitOf(ctx).rights, cmp.Or(in.By, nobody)
	if rights.Name != "" && says == nobody {
		says = ""
	}
	return rights.Record(says)
}

// submitted is like submit, but word makes the answer's text from the result.
func (s *Server) submitted(ctx context.Context, in Written, cmd fsm.Command, word func(fsm.Result) string) (*answer[Done], error) {
	cmd.Request, cmd.By = in.Key, in.author(ctx)
	r, err := s.cfg.Cluster.Submit(ctx, cmd)
	if err != nil {
		return nil, err
	}
	return &answer[Done]{r.Index, Done{Index: r.Index, Message: word(r)}}, nil
}

// message describes what was done. A repeated request gets no decisions; the events have those
// of the first.
func (s *Server) message(r fsm.Result, what string) string {
	switch n := len(r.Decisions); {
	case n == 0:
		return what
	case n == 1, explains[string(r.Decisions[0].Verdict)]: // the first decision is the one asked for, the others follow from it
		return what + ": " + s.names().text(r.Decisions[0].Sentence)
	default:
		return fmt.Sprintf("%s: %d decisions", what, n)
	}
}

// Expected is the condition for a write to a tree.
type Expected struct {
	IfMatch     string `header:"If-Match" maxLength:"256" doc:"ETag that the tree file must have, as its spec or a plan gives it; otherwise nothing is done (412)"`
	IfNoneMatch string `header:"If-None-Match" maxLength:"256" doc:"Only *, which means that there must be no such tree"`
}

// tag returns the tag that the tree must have; empty if there is no condition.
func (e Expected) tag() (string, error) {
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
	Name string `path:"name" maxLength:"64" doc:"Name of the tree, the same as in the file"`
}

func (s *Server) apply(ctx context.Context, in *applyInput) (*answer[Done], error) {
	tree, err := spec.Parse(in.Name+".yaml", in.RawBody)
	if err != nil {
		return nil, err
	}
	if tree.Name != in.Name {
		return nil, badRequest("the file describes the tree %q, but it was sent as %q; one of the two is wrong", tree.Name, in.Name)
	}
	tag, err := in.tag()
	if err != nil {
		return nil, err
	}
	notes := s.notes(&tree, nil)
	done, err := s.submit(ctx, in.Written, fsm.Command{Type: fsm.TypeApplyTree, Tree: &tree, If: tag}, "tree "+in.Name+" is applied")
	if err == nil && len(notes) > 0 {
		done.Body.Message += "; " + strings.Join(notes, "; ")
	}
	return done, err
}

type treeInput struct {
	Written
	Expected
	Name string `path:"name" maxLength:"64" doc:"Name of the tree"`
}

func (s *Server) deleteTree(ctx context.Context, in *treeInput) (*answer[Done], error) {
	tag, err := in.tag()
	if err != nil {
		return nil, err
	}
	return s.submit(ctx, in.Written, fsm.Command{Type: fsm.TypeDeleteTree, Name: in.Name, If: tag}, "tree "+in.Name+" is being deleted")
}

// explains lists the verbs that accept a reason.
var explains = verbsWithReason()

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
	Body Ask
}

func (s *Server) verb(ctx context.Context, verb string, in *verbInput) (*answer[Done], error) {
	operation := action.Find(verb)
	if in.Body.To != "" && operation.Argument != action.To {
		return nil, badRequest("only move takes a node to go to, not %s", verb)
	}
	if in.Body.Why != "" && !explains[verb] {
		return nil, badRequest("only %s takes a reason, not %s", strings.Join(sortedKeys(explains), ", "), verb)
	}
	if in.Body.Group && !operation.TakesGroup {
		return nil, badRequest("only restart and move take a group along, not %s", verb)
	}
	cmd := fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: verb, Path: in.Body.Path, To: in.Body.To, Why: in.Body.Why, Group: in.Body.Group}}
	what := verb + " of " + in.Body.Path + " is accepted"
	if in.Body.Group {
		return s.submitted(ctx, in.Written, cmd, func(r fsm.Result) string { return s.grouped(r, what) })
	}
	done, err := s.submit(ctx, in.Written, cmd, what)
	if err == nil && operation.TakesGroup {
		done.Body.Siblings = s.siblings(in.Body.Path)
	}
	return done, err
}

// grouped is message for a child that restarts or moves with its group, and counts the others.
func (s *Server) grouped(r fsm.Result, what string) string {
	own := slices.DeleteFunc(slices.Clone(r.Decisions), func(d tree.Decision) bool { return d.Cause.Kind == tree.CauseGroup })
	others := len(r.Decisions) - len(own)
	r.Decisions = own
	if what = s.message(r, what); others > 0 {
		what += fmt.Sprintf("; with its group: %d more", others)
	}
	return what
}

// siblings lists those that a crash of a child would restart with it.
func (s *Server) siblings(path string) (paths []string) {
	s.cfg.Cluster.Machine().View(func(v fsm.View) {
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

// nodeID returns the id of a node. If it is unknown, the key stays as it is, and the state
// refuses it.
func (s *Server) nodeID(key string) string {
	s.cfg.Cluster.Machine().View(func(v fsm.View) {
		if n, err := v.Node(key); err == nil {
			key = n.ID
		}
	})
	return key
}

func (s *Server) drain(ctx context.Context, in *nodeInput, on bool) (*answer[Done], error) {
	what := "node " + in.Node + " is draining"
	if !on {
		what = "node " + in.Node + " takes children again"
	}
	cmd := fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: s.nodeID(in.Node), On: on}}
	return s.submit(ctx, in.Written, cmd, what)
}

func (s *Server) leave(ctx context.Context, in *nodeInput) (*answer[Done], error) {
	if err := s.cfg.Cluster.Leave(ctx, in.Node, in.Key); err != nil {
		return nil, s.problemOr(err, CodeRefused)
	}
	return s.done("node " + in.Node + " has left the cluster; its process ends by itself"), nil
}

func (s *Server) forget(ctx context.Context, in *nodeInput) (*answer[Done], error) {
	cmd := fsm.Command{Type: fsm.TypeForget, Node: &fsm.NodeRef{ID: s.nodeID(in.Node)}}
	return s.submit(ctx, in.Written, cmd, "node "+in.Node+" is taken off the lists")
}

func (s *Server) done(message string) *answer[Done] {
	index := s.index()
	return &answer[Done]{index, Done{Index: index, Message: message}}
}

type transferInput struct {
	Body *Transfer
}

func (s *Server) transfer(ctx context.Context, in *transferInput) (*answer[Done], error) {
	to := ""
	if in.Body != nil {
		to = in.Body.To
	}
	if err := s.cfg.Cluster.Transfer(ctx, to); err != nil {
		return nil, s.problemOr(err, CodeRefused)
	}
	return s.done("leadership goes to " + cmp.Or(to, "the most advanced voter")), nil
}

func (s *Server) saveSnapshot(ctx context.Context, _ *struct{}) (*text, error) {
	state, err := s.cfg.Cluster.SaveSnapshot(ctx)
	if err != nil {
		return nil, err
	}
	return &text{Index: s.index(), ContentType: "application/octet-stream", Body: SealSnapshot(state)}, nil
}
