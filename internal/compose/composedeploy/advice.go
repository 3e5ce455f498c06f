package composedeploy

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/tree"
)

// AdviseOnVolumes is as in upload.File. It advises named volumes, because replicas share only those.
func (p *Project) AdviseOnVolumes(id string, paths []string) string {
	var mounts, definitions, quoted []string
	taken := listVolumes(p.Tree)
	for _, target := range paths {
		name := id + "-" + path.Base(target)
		for n := 1; !tree.ValidPortName(name) || slices.Contains(taken, name); n++ {
			name = fmt.Sprint("data", n)
		}
		taken = append(taken, name)
		mounts, definitions = append(mounts, quote(name+":"+target)), append(definitions, name+": {}")
		quoted = append(quoted, quote(target))
	}
	return fmt.Sprintf("to keep the data, add `volumes: [%s]` to the service and `volumes: {%s}` to the top of the file, or if "+
		"it may be lost, give the service `x-selfware: {scratch: [%s]}`",
		strings.Join(mounts, ", "), strings.Join(definitions, ", "), strings.Join(quoted, ", "))
}

// formatSharedVolumes returns the setting of x-selfware that lets all processes of a service use the same volumes.
func formatSharedVolumes(volumes ...tree.Volume) string {
	var entries []string
	for _, v := range volumes {
		keys := "path: " + quote(v.Path)
		if v.Subfolder != "" {
			keys += ", subfolder: " + quote(v.Subfolder)
		}
		if v.ReadOnly {
			keys += ", read_only: true"
		}
		entries = append(entries, v.Name+": {"+keys+", shared: true}")
	}
	return "volumes: " + formatMap(entries)
}

// AdviseOnStoppedMigrations returns a sentence for each migration that an operator has stopped, since no deploy runs it.
func (p *Project) AdviseOnStoppedMigrations(children []apitype.ChildStatus) (advice []string) {
	for _, ch := range children {
		if ch.Status == tree.PhaseStopped && p.IsMigration(strings.TrimPrefix(ch.Path, p.Tree.Name+"/")) {
			advice = append(advice, fmt.Sprintf("the migration %s is stopped, so it runs only after `%s`",
				ch.Path, cmdline.Format("start", ch.Path)))
		}
	}
	return advice
}
