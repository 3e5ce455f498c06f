package main

import (
	"context"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/tree"
)

// listRepeatedPauseNotes returns the notes of the plans about pauses that an earlier update has already explained: that update
// changed the same child, and the settings that cause the pause are the same. It must be called before the files are applied.
func (d deployedTrees) listRepeatedPauseNotes(ctx context.Context, cl *client.Client, files []tree.Spec, plans []apitype.Plan) (repeated []string) {
	ctx, cancel := context.WithTimeout(ctx, previewTimeout)
	defer cancel()
	for _, p := range plans {
		i := slices.IndexFunc(files, func(t tree.Spec) bool { return t.Name == p.Tree })
		previous, wasRunning := d[p.Tree]
		if i < 0 || !wasRunning || !slices.ContainsFunc(p.Notes, func(note string) bool { return findPausingChildInNote(note) != "" }) {
			continue
		}
		versions, _ := cl.Versions(ctx, p.Tree) // without them, the notes are printed
		for _, note := range p.Notes {
			path := findPausingChildInNote(note)
			wasUpdated := slices.ContainsFunc(versions, func(v apitype.FileVersion) bool { return isUpdatedAfter(v, path) })
			if wasUpdated && reflect.DeepEqual(listPauseSettings(previous, path), listPauseSettings(files[i], path)) {
				repeated = append(repeated, note)
			}
		}
	}
	return repeated
}

// findPausingChildInNote returns the path in a node's note about a pause, or "" for any other note.
func findPausingChildInNote(note string) string {
	match := regexp.MustCompile(` will pause, because (\S+) stops before its new version starts`).FindStringSubmatch(note)
	if match == nil {
		return ""
	}
	return match[1]
}

// isUpdatedAfter reports whether the revision that replaced v changed a child that v had.
func isUpdatedAfter(v apitype.FileVersion, path string) bool {
	i := slices.Index(v.Changed, path)
	return i >= 0 && (i >= len(v.Details) || v.Details[i] != "added")
}

// pauseSettings are the settings that decide whether a child pauses in an update, and what would avoid that.
type pauseSettings struct {
	replicas  int
	exclusive bool
	update    *tree.UpdatePolicy
	sites     []tree.Site
	ports     []tree.Port
	volumes   []tree.Volume
}

// listPauseSettings returns the settings of a tree, of the supervisors above a child, and of the child.
func listPauseSettings(file tree.Spec, path string) []pauseSettings {
	all := []pauseSettings{{exclusive: file.Exclusive, update: file.Update}}
	for _, step := range pathWithAncestors(path) {
		c := findChildSpec(file, step)
		if c == nil {
			break
		}
		s := pauseSettings{replicas: c.Replicas, exclusive: c.Exclusive, update: c.Update, sites: c.Sites}
		if c.Program != nil {
			s.ports, s.volumes = c.Program.Ports, c.Program.Volumes
		} else if c.Supervisor != nil {
			s.update = c.Supervisor.Update
		}
		all = append(all, s)
	}
	return all
}

// omitNotes removes notes from the answer to an apply.
func omitNotes(answer string, notes []string) string {
	for _, note := range notes {
		answer = strings.Replace(answer, "; "+note, "", 1)
	}
	return answer
}
