package childpath

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/tree"
)

// This file resolves short names, such as web for shop/web. Only read-only commands accept short names.
// All commands accept a path that begins with its tree and leaves out supervisors, such as shop/db for shop/stage-1/db.
// A full path always means itself.

// resolvedName is the full path that a name stands for.
type resolvedName struct {
	Path string
	// Workers has the path itself if it is a worker, or else the workers below it in start order. It is
	// empty if nothing has this name.
	Workers []string
}

// Resolve looks a name up in all trees.
func Resolve(ctx context.Context, cl *client.Client, name string) (resolvedName, error) {
	trees, err := cl.Trees(ctx)
	if err != nil {
		return resolvedName{}, err
	}
	var workers, paths []string
	for _, t := range trees {
		paths = append(paths, t.Name)
		for _, ch := range t.Children {
			workers = append(workers, ch.Path)
			paths = append(paths, WithAncestors(ch.Path)...)
		}
	}
	f := resolvedName{}
	if f.Path, err = expandShortName(name, paths); err != nil {
		return f, err
	}
	f.Workers = slices.DeleteFunc(workers, func(p string) bool { return p != f.Path && !strings.HasPrefix(p, f.Path+"/") })
	return f, nil
}

// expandShortName returns the only path that name stands for, and an error if there are several. If name
// is a full path, or stands for no path, it is returned unchanged.
func expandShortName(name string, paths []string) (string, error) {
	if slices.ContainsFunc(paths, func(p string) bool { return strings.HasSuffix(p, "/"+name) }) {
		return chooseOnlyPath(name, paths, func(p string) bool { return strings.HasSuffix(p, "/"+name) })
	}
	return addSupervisorsToPath(name, paths)
}

// addSupervisorsToPath is expandShortName for a name that begins with its tree.
func addSupervisorsToPath(name string, paths []string) (string, error) {
	treeName, rest, _ := strings.Cut(name, "/")
	isInstance := strings.Trim(rest, "0123456789") == "" // shop/2 does not stand for shop/web/2
	full, err := chooseOnlyPath(name, paths, func(p string) bool {
		return !isInstance && tree.TreeName(p) == treeName && strings.HasSuffix(p, "/"+rest)
	})
	if child, isBackup := strings.CutSuffix(name, "/backup"); isBackup && err == nil && !slices.Contains(paths, full) {
		full, err = addSupervisorsToPath(child, paths) // the backup of a child is not a child itself
		return full + "/backup", err
	}
	return full, err
}

func chooseOnlyPath(name string, paths []string, fits func(string) bool) (string, error) {
	if slices.Contains(paths, name) {
		return name, nil
	}
	fit := slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(paths))), func(p string) bool { return !fits(p) })
	switch len(fit) {
	case 0:
		return name, nil
	case 1:
		return fit[0], nil
	}
	return name, fmt.Errorf("%q is ambiguous: write the full path, one of %s", name, console.ShortList(fit))
}

// AcceptWithoutSupervisors makes each command with a PATH run again with the full path, if it has not found the
// path as it was given. A command has changed nothing at that point.
func AcceptWithoutSupervisors(commands []*command.Command) {
	for _, cmd := range commands {
		action := cmd.Action
		AcceptWithoutSupervisors(cmd.Subcommands)
		if !strings.HasPrefix(strings.TrimPrefix(cmd.ArgsUsage, "["), "PATH") {
			continue
		}
		cmd.Action = func(c *cli.Context) error {
			err := action(c)
			if !errors.As(err, new(connect.NotFoundError)) {
				return err
			}
			args, unclear := completePathArguments(c)
			if unclear != nil || slices.Equal(args, c.Args().Slice()) {
				return cmp.Or(unclear, err)
			}
			return RunWithArguments(c, action, args)
		}
	}
}

// RunWithArguments calls the action of a command with its flags, but with other arguments.
func RunWithArguments(c *cli.Context, action cli.ActionFunc, args []string) error {
	set := flag.NewFlagSet(c.Command.Name, flag.ContinueOnError)
	if err := set.Parse(append([]string{"--"}, args...)); err != nil {
		return err
	}
	again := cli.NewContext(c.App, set, c) // it has the flags of c
	again.Command = c.Command
	return action(again)
}

// completePathArguments returns the arguments of a command, with the supervisors that its paths leave out. A path that
// it cannot look up stays as it is.
func completePathArguments(c *cli.Context) ([]string, error) {
	args := c.Args().Slice()
	cl, err := connect.ClientFromFlags(c)
	if err != nil {
		return args, nil
	}
	defer cl.Close()
	for i, arg := range args {
		name, _, _ := strings.Cut(arg, ":") // a port may follow
		if i > 0 && c.Command.ArgsUsage != "PATH..." {
			break
		}
		t, _ := cl.Tree(c.Context, tree.TreeName(name))
		var paths []string
		for _, child := range t.Children {
			paths = append(paths, child.Path)
		}
		full, err := addSupervisorsToPath(name, paths)
		if err != nil {
			return nil, err
		}
		if full != name {
			args[i] = full + arg[len(name):]
		}
	}
	return args, nil
}

// ExpandShortNameInTree is expandShortName for a tree that was read from a file.
func ExpandShortNameInTree(name string, s tree.Spec) (string, error) {
	paths := []string{s.Name}
	var walk func(above string, children []tree.ChildSpec)
	walk = func(above string, children []tree.ChildSpec) {
		for _, c := range children {
			paths = append(paths, above+"/"+c.ID)
			walk(above+"/"+c.ID, c.Children)
		}
	}
	walk(s.Name, s.Children)
	return expandShortName(name, paths)
}

// ReadByName calls read with the path on the command line. If that path does not exist, it
// treats it as a short name and calls read again with the full path.
func ReadByName[T any](c *cli.Context, cl *client.Client, read func(path string) (T, error)) (T, error) {
	name := c.Args().First()
	v, err := read(name)
	if !connect.IsNotFound(err) {
		return v, err
	}
	f, unclear := Resolve(c.Context, cl, name)
	switch {
	case unclear != nil:
		return v, unclear
	case f.Path == name:
		return v, err
	}
	return read(f.Path)
}

// ExplainWithFullPath is connect.ExplainError for a command that accepts no short names. If the command has failed because
// name is a short name, the error suggests the full path.
func ExplainWithFullPath(c *cli.Context, cl *client.Client, name string, err error) error {
	if p, ok := errors.AsType[*apitype.Problem](err); ok && p.Code == apitype.CodeNotFound {
		if found, unclear := Resolve(c.Context, cl, name); unclear == nil && found.Path != name {
			return fmt.Errorf("%w; write the full path, %s", connect.ExplainError(c, err), found.Path)
		}
	}
	return connect.ExplainError(c, err)
}
