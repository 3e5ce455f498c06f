package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// This file keeps a caller whose rights are for one tree to that tree.

func forbidden(format string, args ...any) *Problem {
	return newProblem(http.StatusForbidden, CodeForbidden, fmt.Sprintf(format, args...))
}

// within refuses a request that is about more than the tree that its caller may use. Lists show that tree
// alone: they find its name in their input (Asked).
func within(rights access.Rights, in any) error {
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
		if err := runsAs(rights.As, &files[i]); err != nil {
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

// runsAs refuses a tree file with a program that is not run by a user, or for which the node would do more
// than that user may.
func runsAs(user string, s *tree.Spec) error { return allRunAs(user, s.Name, s.Children) }

func allRunAs(user, parent string, children []tree.ChildSpec) error {
	for i := range children {
		path := parent + "/" + children[i].ID
		if p := children[i].Program; p != nil {
			if p.User != user {
				return forbidden("%s must have `user: %s`: you may run programs as that user alone", path, user)
			}
			if keys := beyond(p); len(keys) > 0 {
				return forbidden("%s has %s, with which the node does more for it than the user %s may: leave it out, or ask somebody who may apply all trees",
					path, strings.Join(keys, ", "), user)
			}
		}
		if err := allRunAs(user, path, children[i].Children); err != nil {
			return err
		}
	}
	return nil
}

// beyond lists the keys of a program that are not known to leave it with the rights of its user.
func beyond(p *tree.Program) (keys []string) {
	rest := *p
	rest.Argv, rest.Env, rest.Dir, rest.User, rest.Umask = nil, nil, "", "", nil
	rest.Secrets, rest.SecretEnv, rest.OnSecret = nil, nil, "" // they are those of its tree
	rest.NoNewPrivs, rest.Writes, rest.Notify, rest.Limits = false, nil, false, nil
	rest.StopSignal, rest.Grace, rest.MinUptime, rest.Probe, rest.Readiness, rest.Liveness = "", 0, 0, nil, nil, nil
	rest.BeforeStart, rest.AfterStart, rest.BeforeStop, rest.AfterStop, rest.Reload = nil, nil, nil, nil, nil // not WatchFiles: the node reads those
	rest.PIDFile, rest.NotifySocket = "", ""                                                                  // a pid file is never shown, and can only name a process of the child
	if rest.Capabilities != nil && len(rest.Capabilities.List) == 0 {
		rest.Capabilities = nil
	}
	if l := rest.Log; l != nil && (*l == tree.Log{Merge: l.Merge} || *l == tree.Log{Merge: l.Merge, To: "none"}) {
		rest.Log = nil // all else has the node write somewhere, or keep more on its disk
	}
	if l := p.Resources; l != nil && max(l.CPUWeight, l.IOWeight) > tree.DefaultWeight { // at the cost of other trees
		keys = append(keys, fmt.Sprintf("a weight above %d in limits", tree.DefaultWeight))
	}
	if rest.Resources = nil; rest.EnvFile != "" {
		rest.MoreEnvFiles = nil // it is the same key
	}
	if hasPrivilegedHook(p) {
		keys = append(keys, "a privileged hook")
	}
	keys, rest.Ports, rest.Uses = append(keys, portsBeyond(p)...), nil, nil
	v := reflect.ValueOf(rest)
	for i := range v.NumField() {
		if !v.Field(i).IsZero() {
			key, _, _ := strings.Cut(v.Type().Field(i).Tag.Get("json"), ",")
			keys = append(keys, key)
		}
	}
	return keys
}

func hasPrivilegedHook(p *tree.Program) bool {
	hooks := slices.Concat(p.BeforeStart, p.AfterStart, p.BeforeStop, p.AfterStop)
	if p.Reload != nil {
		hooks = append(hooks, p.Reload.Run...)
	}
	return slices.ContainsFunc(hooks, func(h tree.Hook) bool { return h.Privileged })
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
		err = runsAs(user, &next)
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
