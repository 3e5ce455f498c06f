package importer

import (
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/textutil"
)

const (
	// dataPathPattern matches a path below the folders in which services usually keep their data.
	dataPathPattern = `(?:^|[\s"'=:+-])/*(/var/(?:lib|spool|mail)/[\w.@+/-]+)`
	// maxDataFolders is how many folders a warning names.
	maxDataFolders = 3
)

// warnOfLocalData says that the data of a unit does not move with its child. It sets no key, because only the user knows
// whether the data matters.
func (v *service) warnOfLocalData(isJob bool) {
	folders := v.listDataFolders()
	if len(folders) == 0 {
		return
	}
	where := textutil.AndList(folders)
	v.c.addRemark("Its data in %s stays behind if it moves to another node, as in a drain or a failover.", where)
	pin := "move_after: never"
	if isJob {
		pin = "needs"
		v.c.addRemark("A job cannot be pinned with move_after. Give the node that has the data a label, and add needs: {LABEL: VALUE}.")
	} else {
		v.c.addRemark("To keep it on the node where it first runs, add move_after: never, and choose the node that has the data with nodes: [NAME].")
	}
	v.c.addRemark("To let the data move with it, use volumes instead. A new volume starts empty: fill it with selfware-node volumes import.")
	v.c.addWarning("it keeps data in %s, and a move to another node leaves that data behind; add `%s`, or use `volumes`", where, pin)
}

// listDataFolders returns the folders of StateDirectory=, and the paths for data that other settings name.
func (v *service) listDataFolders() []string {
	folders := slices.Clone(v.stateFolders)
	for _, key := range []string{"WorkingDirectory", "ReadWritePaths", "ReadWriteDirectories", "ExecStart", "Environment"} {
		var text string
		for _, s := range v.settings {
			switch {
			case s.Key != key:
			case s.Text == "", key == "WorkingDirectory": // it replaces the settings before it
				text = s.Text
			default:
				text += " " + s.Text
			}
		}
		text = strings.TrimSpace(v.unit.expandSpecifiers(text, new(notes)))
		if key == "ExecStart" {
			_, text, _ = strings.Cut(text, " ") // the program itself is no data
		}
		for _, match := range cachedRegexp(dataPathPattern).FindAllStringSubmatch(text, -1) {
			name := path.Clean(match[1])
			if !slices.ContainsFunc(folders, func(known string) bool { return strings.HasPrefix(name+"/", known+"/") }) {
				folders = append(folders, name)
			}
		}
	}
	return folders[:min(len(folders), maxDataFolders)]
}
