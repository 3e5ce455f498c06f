package apply

import (
	"context"
	"reflect"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/childpath"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/wire/applynote"
	"github.com/selfware/selfware/tree"
)

// listRepeatedPauseNotes returns the notes of the plans about pauses that an earlier update has already explained: that update
// changed the same child, and the settings that cause the pause are the same. It must be called before the files are applied.
func (d deployedTrees) listRepeatedPauseNotes(ctx context.Context, cl *client.Client, files []tree.Spec, plans []apitype.Plan) (repeated []applynote.Note) {
	ctx, cancel := context.WithTimeout(ctx, connect.PreviewTimeout)
	defer cancel()
	for _, p := range plans {
		i := slices.IndexFunc(files, func(t tree.Spec) bool { return t.Name == p.Tree })
		previous, wasRunning := d[p.Tree]
		if i < 0 || !wasRunning || !slices.ContainsFunc(p.CodedNotes, isPauseOfChild) {
			continue
		}
		versions, _ := cl.Versions(ctx, p.Tree) // without them, the notes are printed
		for _, note := range p.CodedNotes {
			wasUpdated := isPauseOfChild(note) && slices.ContainsFunc(versions, func(v apitype.FileVersion) bool { return isUpdatedAfter(v, note.Path) })
			if wasUpdated && reflect.DeepEqual(listPauseSettings(previous, note.Path), listPauseSettings(files[i], note.Path)) {
				repeated = append(repeated, note)
			}
		}
	}
	return repeated
}

// isPauseOfChild is false for the note that counts further pauses.
func isPauseOfChild(n applynote.Note) bool { return n.Code == applynote.Pause && n.Path != "" }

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
	for _, step := range childpath.WithAncestors(path) {
		c := treefile.FindChild(file, step)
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
