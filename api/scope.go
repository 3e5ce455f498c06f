package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/fields"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// This file keeps a caller whose rights are for one tree to that tree. Package fields decides what
// such a caller may write in a tree file.

func forbidden(format string, args ...any) *Problem {
	return newProblem(http.StatusForbidden, CodeForbidden, fmt.Sprintf(format, args...))
}

// within refuses a request that is about more than the tree that its caller may use. Lists show that tree
// alone: they find its name in their input (Asked).
func (s *Server) within(rights access.Rights, in any) error {
	if rights.Tree == "" {
		return nil
	}
	paths, files, err := about(in)
	if err != nil {
		return err
	}
	for i := range files {
		paths = append(paths, files[i].Name)
	}
	for _, path := range paths {
		if tree.TreeName(path) != rights.Tree {
			return forbidden("%s may use the tree %s alone, and %s is not in it", rights.Name, rights.Tree, path)
		}
	}
	if list, ok := in.(interface{ only(string) }); ok {
		list.only(rights.Tree)
	}
	if rights.Role < access.Admin {
		return nil
	}
	for i := range files {
		if err := s.checkKeys(rights.As, &files[i]); err != nil {
			return err
		}
	}
	return nil
}

// about returns the paths and the tree files in a request; neither for a list. What is not here is about
// the whole cluster.
func about(in any) (paths []string, files []tree.Spec, err error) {
	some := func(path string) []string {
		if path == "" {
			return nil
		}
		return []string{path}
	}
	switch in := in.(type) {
	case *Asked, *targetsInput, *streamInput, *leavingInput:
	case *eventsInput:
		paths = some(in.Path)
	case *explainInput:
		paths = some(in.Path)
	case *saysInput:
		paths = some(in.Path)
	case *childrenInput:
		paths = some(in.Path)
	case *usageInput:
		paths = some(in.Path)
	case *problemsInput, *dryRunInput: // Overview and DryRun look at the rights
	case *named:
		paths = []string{in.Name}
	case interface{ port() string }:
		paths = []string{in.port()}
	case *PathInput:
		paths = []string{in.Path}
	case *logsInput:
		paths = []string{in.Path}
	case *treeInput:
		paths = []string{in.Name}
	case *SecretNamed:
		paths = []string{in.Name}
	case *secretValue:
		paths = []string{in.Name}
	case *verbInput:
		paths = []string{in.Body.Path}
	case *reloadInput:
		paths = []string{in.Body.Path}
	case *scaleInput:
		paths = []string{in.Body.Path}
	case *runJobInput:
		paths = []string{in.Body.Path}
	case *runInput:
		paths = []string{in.Path}
	case *applyInput:
		paths = []string{in.Name}
		files, err = parseAll([]string{string(in.RawBody)})
	case *planInput:
		files, err = parseAll([]string{string(in.RawBody)})
	case *plansInput:
		files, err = parseAll(in.Body.Apply)
	case *changesInput:
		paths = in.Body.Delete
		files, err = parseAll(in.Body.Apply)
	default:
		err = wholeClusterRefusal()
	}
	return paths, files, err
}

func wholeClusterRefusal() *Problem {
	return forbidden("this is about the whole cluster, and your rights are for one tree")
}

// isAboutWholeCluster reports whether within refuses every request with this type of input.
func isAboutWholeCluster[I any](empty *I) bool {
	_, _, err := about(empty)
	var p *Problem
	return errors.As(err, &p) && p.Status == http.StatusForbidden
}

// mayRollout refuses to continue with, or to go back to, a file that the caller may not apply.
func (s *Server) mayRollout(ctx context.Context, verb tree.RolloutVerb, ask Ask) (err error) {
	user := visitOf(ctx).rights.As
	if user == "" || verb == tree.RolloutPause {
		return nil
	}
	s.cfg.Cluster.Machine().View(func(v fsm.View) {
		t := v.Tree(tree.TreeName(ask.Path))
		if t == nil {
			return // it is refused for that
		}
		next := t.Spec()
		if verb == tree.RolloutRevert {
			next = former(t, ask.Version)
		}
		err = s.checkKeys(user, &next)
	})
	return err
}

// former returns a file that a tree had: the last one if version is 0. It is empty if none is kept.
func former(t *supervisor.Tree, version int) tree.Spec {
	all := t.Versions()
	for i := len(all) - 1; i >= 0; i-- {
		if version == 0 || all[i].Number == version {
			return all[i].Spec
		}
	}
	return tree.Spec{}
}

// checkKeys refuses a tree file that a caller with rights for one tree may not apply. The caller may run
// programs as user.
func (s *Server) checkKeys(user string, file *tree.Spec) error {
	return refusalError(s.scopedCaller(user).CheckFile(file))
}

// checkProgramRights refuses a tree file in which a program gets more than its user has.
func (s *Server) checkProgramRights(user string, file *tree.Spec) error {
	return refusalError(s.scopedCaller(user).CheckProgramRights(file))
}

func (s *Server) scopedCaller(user string) fields.ScopedCaller {
	return fields.ScopedCaller{User: user, APIAddress: s.cfg.Self.API, HighestUlimit: highestUlimit}
}

func refusalError(r *fields.Refusal) error {
	if r == nil {
		return nil
	}
	return forbidden("%s %s. Your rights are for one tree: change the file, or ask somebody who may apply all trees", r.Path, r.Reason)
}

// inheritedUlimits are the ulimits that a program may set up to the hard limit that it would inherit from the node.
var inheritedUlimits = map[string]int{
	"as": unix.RLIMIT_AS, "rss": unix.RLIMIT_RSS, "data": unix.RLIMIT_DATA, "stack": unix.RLIMIT_STACK,
	"cpu": unix.RLIMIT_CPU, "rttime": unix.RLIMIT_RTTIME, "core": unix.RLIMIT_CORE, "fsize": unix.RLIMIT_FSIZE,
	"nofile": unix.RLIMIT_NOFILE, "nproc": unix.RLIMIT_NPROC, "msgqueue": unix.RLIMIT_MSGQUEUE, "sigpending": unix.RLIMIT_SIGPENDING,
}

// highestUlimit returns the highest value of a ulimit that gives a program nothing that its user lacks. It is 0
// for rtprio and nice, which outrank other processes, for memlock, which takes memory from them, and for any
// name that is not known here.
func highestUlimit(name string) uint64 {
	resource, inherited := inheritedUlimits[name]
	if !inherited {
		return 0
	}
	var own unix.Rlimit
	if err := unix.Getrlimit(resource, &own); err != nil {
		return 0
	}
	return own.Max
}
