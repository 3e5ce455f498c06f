package api

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"unicode"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/wire/execstream"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file serves exec. The client first asks which run of which worker a path stands for, and then names that run
// in its request. The leader checks the caller's rights for that run, records the event, and redirects the request
// to the worker's node. That node starts the command only if the same run is still there.

const (
	// maxExecs is how many commands a node runs at once. Callers with rights for one tree get at most
	// maxScopedExecs of them, so that they cannot lock the administrators out. One tree gets at most maxExecsOfTree.
	maxExecs       = 16
	maxScopedExecs = 12
	maxExecsOfTree = 8
	// maxRecordedProgram is how many characters of a program's name an event has.
	maxRecordedProgram = 100
)

// execInput requires the header Upgrade, which a web page cannot set.
type execInput struct {
	Upgrade string `header:"Upgrade" required:"true" enum:"selfware-exec" doc:"The protocol to switch to"`
	By      string `header:"X-Selfware-By" default:"api" maxLength:"256" doc:"Name of the caller, which is recorded with the event"`
	Body    apitype.Exec
}

func cannotExecError(path, format string, args ...any) *apitype.Problem {
	return newProblem(http.StatusConflict, apitype.CodeRefused, "cannot run a command in "+path+": "+fmt.Sprintf(format, args...))
}

func (s *Server) getExecTarget(ctx context.Context, in *PathInput) (*answer[apitype.ExecTarget], error) {
	return s.answerRead(ctx, in.Asked, func(p *stateReader) (apitype.ExecTarget, error) {
		worker, n, err := s.chooseExecWorker(p, requestInfoOf(ctx).rights, in.Path)
		if err != nil {
			return apitype.ExecTarget{}, err
		}
		return apitype.ExecTarget{Path: worker.Path, Epoch: uint64(worker.Epoch), Node: n.Name, Ready: isReadyForExec(worker)}, nil
	})
}

func isReadyForExec(worker tree.Status) bool {
	return worker.Phase == tree.PhaseRunning && worker.NotReady == ""
}

// chooseExecWorker returns the worker at path, or the best of its instances, and the node on which it runs.
func (s *Server) chooseExecWorker(p *stateReader, rights access.Rights, path string) (best tree.Status, node *fsm.Node, err error) {
	t, st, err := p.findChild(path)
	if err != nil {
		return best, nil, err
	}
	workers := []tree.Status{st}
	if st.Supervisor {
		workers = slices.DeleteFunc(t.Children(), func(c tree.Status) bool { return c.Supervisor || t.Kin(c.Path) != path })
	}
	if len(workers) == 0 {
		if below := formatFirstWorkers(t, path); below != "" {
			return best, nil, cannotExecError(path, "it is a supervisor; name one of its workers: %s", below)
		}
		return best, nil, cannotExecError(path, "it has no workers or instances; see: %s", cmdline.Format("why", path))
	}
	bestRank := -1
	for _, w := range workers {
		n, err := p.v.Node(w.Node)
		hasProcess := w.PID != 0 && (w.Phase == tree.PhaseRunning || w.Phase == tree.PhaseStarting) || p.maySleep(w) // exec wakes it
		if rank := rankForExec(w, p.reports.IsSuspect(n)); err == nil && n.State == fsm.NodeAlive && hasProcess && rank > bestRank {
			best, node, bestRank = w, n, rank
		}
	}
	if program := t.Program(workers[0].Path); program != nil && program.Func != "" {
		return best, nil, cannotExecError(path, "it is a Go function, and has no process of its own")
	}
	if node == nil {
		return best, nil, notRunningForExecError(t, st, workers[0])
	}
	return best, node, s.checkExecRights(rights, t, best.Path, "")
}

// rankForExec prefers instances whose node answers, then those that are ready, and then those that are not extra.
func rankForExec(worker tree.Status, isNodeSuspect bool) int {
	switch {
	case isNodeSuspect:
		return 0
	case !isReadyForExec(worker):
		return 1
	case worker.Extra:
		return 2
	}
	return 3
}

// notRunningForExecError explains why st has no process. worker is st itself, or its first instance.
func notRunningForExecError(t *core.Tree, st, worker tree.Status) error {
	_, isJob := t.Job(st.Path)
	why := cmdline.Format("why", st.Path)
	if program := t.Program(worker.Path); program != nil && program.Container != nil && worker.Phase != tree.PhaseRunning {
		return cannotExecError(st.Path, "it is not running (status: %s); add --new to use a new container with its volumes, or see: %s", worker.Phase, why)
	}
	switch {
	case isJob && !st.Supervisor:
		return cannotExecError(st.Path, "it is a job, and is not running now; to start a run, use: %s", cmdline.Format("run-job", st.Path))
	case st.Supervisor:
		return cannotExecError(st.Path, "none of its instances is running; see: %s", why)
	case st.Phase == tree.PhaseStopped:
		return cannotExecError(st.Path, "it is stopped; start it first: %s", cmdline.Format("start", st.Path))
	case st.Phase == tree.PhaseRunning:
		return cannotExecError(st.Path, "its node is unreachable; see: %s", why)
	}
	return cannotExecError(st.Path, "it is not running (status: %s); see: %s", st.Phase, why)
}

// chooseNodeForNewContainer returns the worker at path, and the node that has its volumes.
// Without volumes it returns the node on which the worker ran last, or else this node.
func (s *Server) chooseNodeForNewContainer(p *stateReader, path string) (worker tree.Status, node *fsm.Node, err error) {
	t, worker, err := p.findChild(path)
	if err != nil {
		return worker, nil, err
	}
	hasProcess := worker.Phase == tree.PhaseRunning || worker.Phase == tree.PhaseStopping || worker.PID != 0 && worker.Phase == tree.PhaseStarting
	switch program := t.Program(path); {
	case program == nil:
		return worker, nil, cannotExecError(path, "name one worker or instance, such as: %s", formatFirstWorkers(t, path))
	case program.Container == nil:
		return worker, nil, cannotExecError(path, "it has no image, so it cannot have a new container; its volumes are the folders that %s lists", cmdline.Format("volumes"))
	case hasProcess && slices.ContainsFunc(program.Volumes, func(v tree.Volume) bool { return !v.Shared }):
		return worker, nil, cannotExecError(path, "it is %s, and has a volume that is not shared; leave out --new, or stop it first: %s",
			worker.Phase, cmdline.Format("stop", path))
	}
	node, err = p.v.Node(worker.Node)
	if err != nil || node.State != fsm.NodeAlive || node.Worker {
		node, err = p.v.Node(s.cfg.Self.ID)
	}
	for _, name := range p.v.VolumesByPath()[path] {
		volume, exists := p.v.Volume(name)
		node, err = p.v.Node(volume.Home)
		switch {
		case !exists:
			return worker, nil, cannotExecError(path, "the volume %s does not exist yet; the child's first start creates it", name)
		case err != nil || node.State != fsm.NodeAlive:
			return worker, nil, cannotExecError(path, "the node of the volume %s is unreachable; see: %s", name, cmdline.Format("volumes"))
		case node.Worker:
			return worker, nil, cannotExecError(path, "the volume %s is on a worker node, which knows only its running children; move the child to another node first", name)
		}
	}
	return worker, node, err
}

// checkExecRights refuses a caller with rights for one tree if the worker runs with more rights than that caller
// could give it in a tree file. user is Exec.User.
func (s *Server) checkExecRights(rights access.Rights, t *core.Tree, path, user string) error {
	if rights.Tree == "" {
		return nil
	}
	program := t.Program(path)
	if program == nil {
		return cannotExecError(path, "it is not running")
	}
	if user != "" {
		asUser := *program
		asUser.User, asUser.Group, _ = strings.Cut(user, ":")
		program = &asUser
	}
	file := tree.Spec{Name: t.Name(), Children: []tree.ChildSpec{{ID: strings.TrimPrefix(path, t.Name()+"/"), Program: program}}}
	if err := s.checkProgramRights(rights.As, &file); err != nil {
		return forbidden("cannot run a command in %s: %v", path, err)
	}
	return nil
}

func (s *Server) execInWorker(ctx context.Context, in *execInput) (*huma.StreamResponse, error) {
	if in.Body.Command[0] == "" || strings.ContainsRune(strings.Join(in.Body.Command, ""), 0) {
		return nil, badRequest("cannot run the command: its first word is empty, or a word contains a zero byte")
	}
	command := execstream.Command{Argv: in.Body.Command, Terminal: (*execstream.Terminal)(in.Body.Terminal), NewContainer: in.Body.NewContainer}
	command.Name = recordedProgram(in.Body.Command[0])
	command.User, command.Group, _ = strings.Cut(in.Body.User, ":")
	if in.Body.User != "" && command.User == "" {
		return nil, badRequest("cannot run the command as %q: name a user before the colon", in.Body.User)
	}
	if !requestInfoOf(ctx).here {
		if err := s.admitExec(ctx, in); err != nil {
			return nil, err
		}
	}
	release, err := s.reserveExec(requestInfoOf(ctx).rights)
	if err != nil {
		return nil, err
	}
	process, err := s.node.Exec(ctx, tree.Ref{Path: in.Body.Path, Epoch: tree.Epoch(in.Body.Epoch)}, command)
	if err != nil {
		release()
		return nil, cannotExecError(in.Body.Path+" on "+s.cfg.Self.Name, "%v", err)
	}
	return &huma.StreamResponse{Body: func(hc huma.Context) {
		defer release()
		defer process.Close()
		_, w := humago.Unwrap(hc)
		if conn, err := switchProtocol(w, execstream.Protocol); err == nil {
			execstream.Serve(ctx, conn, process)
		}
	}}, nil
}

// admitExec runs on the leader. It checks the request and records it as an event. If the worker runs on another
// node, the error is a redirect.
func (s *Server) admitExec(ctx context.Context, in *execInput) (err error) {
	var worker tree.Status
	var node *fsm.Node
	s.readState(func(p *stateReader) {
		rights := requestInfoOf(ctx).rights
		if in.Body.NewContainer {
			worker, node, err = s.chooseNodeForNewContainer(p, in.Body.Path)
		} else {
			worker, node, err = s.chooseExecWorker(p, rights, in.Body.Path)
		}
		if err == nil {
			err = s.checkExecRights(rights, p.v.Tree(tree.TreeName(worker.Path)), worker.Path, in.Body.User)
		}
	})
	if err != nil {
		return err
	}
	if worker.Path != in.Body.Path || uint64(worker.Epoch) != in.Body.Epoch && !in.Body.NewContainer {
		return newProblem(http.StatusConflict, apitype.CodeConflict, "cannot run a command in "+in.Body.Path+": it has been restarted meanwhile; try again")
	}
	event := fsm.Exec{Path: worker.Path, Epoch: worker.Epoch, Program: recordedProgram(in.Body.Command[0])}
	if err := s.recordExec(ctx, in, event); err != nil {
		return err
	}
	if node.ID != s.cfg.Self.ID {
		return redirectToNode(ctx, "the child", node)
	}
	return nil
}

// recordExec submits the event for a command. The log refuses it if the worker has restarted meanwhile. That does not
// matter to a new container, so the event is then submitted again.
func (s *Server) recordExec(ctx context.Context, in *execInput, event fsm.Exec) (err error) {
	const maxAttempts = 5
	for range maxAttempts {
		_, err = s.submitCommand(ctx, Written{By: in.By}, fsm.Command{Type: fsm.TypeExec, Exec: new(event)}, "")
		if err == nil || !in.Body.NewContainer {
			break
		}
		var worker tree.Status
		s.readState(func(p *stateReader) { _, worker, _ = p.findChild(event.Path) })
		if worker.Epoch == event.Epoch {
			break
		}
		event.Epoch = worker.Epoch
	}
	return err
}

// recordedProgram returns the part of a command's first word that an event may show. By mistake, that word can be a
// whole command line or an assignment such as PASSWORD=secret.
func recordedProgram(word string) string {
	if end := strings.IndexFunc(word, func(r rune) bool { return r == '=' || unicode.IsSpace(r) }); end >= 0 {
		word = word[:end]
	}
	return fmt.Sprintf("%.*s", maxRecordedProgram, word)
}

// reserveExec takes one of this node's slots for commands, until release is called.
func (s *Server) reserveExec(rights access.Rights) (release func(), err error) {
	limit := int64(maxExecs)
	if !isClusterAdmin(rights) {
		limit = maxScopedExecs
	}
	ofTree := &s.scopedTrees.get(rights.Tree).execs
	release = func() { s.capacity.execs.Add(-1); ofTree.Add(-1) }
	var full string
	switch running, runningInTree := s.capacity.execs.Add(1), ofTree.Add(1); {
	case running > limit:
		full = fmt.Sprintf("%d commands for exec, which is the limit", limit)
	case rights.Tree != "" && runningInTree > maxExecsOfTree:
		full = fmt.Sprintf("%d commands for exec with tokens for the tree %s, which is its share", maxExecsOfTree, rights.Tree)
	default:
		return release, nil
	}
	release()
	metrics.LimitExecs.Reached()
	return nil, newProblem(http.StatusServiceUnavailable, apitype.CodeBusy, fmt.Sprintf("node %s is already running %s; end one of them first", s.cfg.Self.Name, full))
}

// passOnExec connects a client to the node that has accepted its exec request, until one of them closes its
// connection or ctx ends.
func passOnExec(ctx context.Context, w http.ResponseWriter, node io.ReadWriteCloser) {
	if client, err := switchProtocol(w, execstream.Protocol); err == nil {
		copyBothWays(ctx, client, node, execstream.MaxWrite)
	}
}
