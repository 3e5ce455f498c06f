package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/tree"
)

// This file resolves short names, such as web for shop/web. Only read-only commands accept short names.
// A full path always means itself.

// resolvedName is the full path that a name stands for.
type resolvedName struct {
	path string
	// workers has the path itself if it is a worker, or else the workers below it in start order. It is
	// empty if nothing has this name.
	workers []string
}

// resolveName looks a name up in all trees.
func resolveName(ctx context.Context, cl *client.Client, name string) (resolvedName, error) {
	trees, err := cl.Trees(ctx)
	if err != nil {
		return resolvedName{}, err
	}
	var workers, paths []string
	for _, t := range trees {
		paths = append(paths, t.Name)
		for _, ch := range t.Children {
			workers = append(workers, ch.Path)
			paths = append(paths, pathWithAncestors(ch.Path)...)
		}
	}
	f := resolvedName{}
	if f.path, err = expandShortName(name, paths); err != nil {
		return f, err
	}
	f.workers = slices.DeleteFunc(workers, func(p string) bool { return p != f.path && !strings.HasPrefix(p, f.path+"/") })
	return f, nil
}

// expandShortName returns the only path that ends with name, and an error if there are several. If name
// is a full path, or no path ends with it, name is returned unchanged.
func expandShortName(name string, paths []string) (string, error) {
	if slices.Contains(paths, name) {
		return name, nil
	}
	slices.Sort(paths)
	fit := slices.DeleteFunc(slices.Compact(paths), func(p string) bool { return !strings.HasSuffix(p, "/"+name) })
	switch len(fit) {
	case 0:
		return name, nil
	case 1:
		return fit[0], nil
	}
	return name, fmt.Errorf("%q is ambiguous: write the full path, one of %s", name, shortList(fit))
}

// expandShortNameInTree is expandShortName for a tree that was read from a file.
func expandShortNameInTree(name string, s tree.Spec) (string, error) {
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

// pathWithAncestors returns the supervisors between a path and its tree, followed by the path itself.
func pathWithAncestors(path string) (paths []string) {
	for i := strings.IndexByte(path, '/') + 1; i < len(path); i++ {
		if path[i] == '/' {
			paths = append(paths, path[:i])
		}
	}
	return append(paths, path)
}

// readByPathOrShortName calls read with the path on the command line. If that path does not exist, it
// treats it as a short name and calls read again with the full path.
func readByPathOrShortName[T any](c *cli.Context, cl *client.Client, read func(path string) (T, error)) (T, error) {
	name := c.Args().First()
	v, err := read(name)
	var p *apitype.Problem
	if !errors.As(err, &p) || p.Code != apitype.CodeNotFound {
		return v, err
	}
	f, unclear := resolveName(c.Context, cl, name)
	switch {
	case unclear != nil:
		return v, unclear
	case f.path == name:
		return v, err
	}
	return read(f.path)
}

// explainWithFullPath is explainError for a command that accepts no short names. If the command has failed because
// name is a short name, the error suggests the full path.
func explainWithFullPath(c *cli.Context, cl *client.Client, name string, err error) error {
	if p, ok := errors.AsType[*apitype.Problem](err); ok && p.Code == apitype.CodeNotFound {
		if found, unclear := resolveName(c.Context, cl, name); unclear == nil && found.path != name {
			return fmt.Errorf("%w; write the full path, %s", explainError(c, err), found.path)
		}
	}
	return explainError(c, err)
}
