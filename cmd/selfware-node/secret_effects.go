package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// secretEffects are the workers that use a secret, by what a new value does to them.
type secretEffects struct {
	restarted []string
	signaled  []string
	later     []string // jobs, and workers that are paused or not running
}

// fetchSecretEffects works out from the tree's file and status what a new value of a secret does.
func fetchSecretEffects(ctx context.Context, cl *client.Client, secret string) (e secretEffects, err error) {
	status, err := cl.Tree(ctx, tree.TreeName(secret))
	if isNotFound(err) {
		return e, nil // a secret can be set before its tree is applied
	}
	if err != nil {
		return e, err
	}
	file, err := fetchTreeSpec(ctx, cl, status.Name)
	if err != nil {
		return e, err
	}
	for _, ch := range status.Children {
		if child := findChildSpec(file, ch.Path); !ch.Supervisor && child != nil && child.Program != nil {
			e.add(ch, child.Program, secret)
		}
	}
	return e, nil
}

func (e *secretEffects) add(ch api.ChildStatus, p *tree.Program, secret string) {
	path, restarts := show.Clean(ch.Path), p.Restarting([]tree.Secret{{Name: secret, Version: 1}}) > 0
	switch {
	case !slices.Contains(p.UsesSecrets(), secret):
	case ch.PID != 0 && !restarts:
		e.signaled = append(e.signaled, path)
	case ch.PID == 0 || ch.Job != nil || ch.Paused != nil:
		e.later = append(e.later, path)
	default:
		e.restarted = append(e.restarted, path)
	}
}

// print prints a line for each effect. will is "will" or "would".
func (e secretEffects) print(w io.Writer, will string) {
	printPaths := func(effect string, paths []string) {
		if len(paths) > 0 {
			fmt.Fprintf(w, "  %s %s: %s\n", will, effect, strings.Join(paths, ", "))
		}
	}
	printPaths("restart", e.restarted)
	printPaths("receive the on_secret signal", e.signaled)
	printPaths("get the new value at the next start", e.later)
	if len(e.restarted) == 0 {
		fmt.Fprintf(w, "  nothing %s restart\n", will)
	}
}

// fetchTreeSpec returns the current file of a tree, parsed.
func fetchTreeSpec(ctx context.Context, cl *client.Client, name string) (tree.Spec, error) {
	text, err := cl.Spec(ctx, name)
	if err != nil {
		return tree.Spec{}, err
	}
	return spec.Parse(name, []byte(text))
}

// findChildSpec returns the entry of a tree file for a path, or nil. An instance has the entry of the
// child that it is an instance of.
func findChildSpec(file tree.Spec, path string) (found *tree.ChildSpec) {
	children := file.Children
	for _, id := range strings.Split(path, "/")[1:] {
		if found != nil && found.Program != nil {
			break // id is the name of an instance
		}
		i := slices.IndexFunc(children, func(c tree.ChildSpec) bool { return c.ID == id })
		if i < 0 {
			return nil
		}
		found, children = &children[i], children[i].Children
	}
	return found
}
