package compose

import (
	"cmp"
	"path"
	"slices"
	"strings"
)

// SecretsDir is the folder in which a container finds its secrets.
const SecretsDir = "/run/secrets"

// Mount is an entry of volumes.
type Mount struct {
	// Source is an absolute path if IsBind is set. Otherwise it is the name of a volume, or empty.
	Source string
	// Subpath is the folder inside the volume that is mounted, if it is not the whole volume.
	Subpath string
	Target  string
	IsBind  bool
	// IsRelative is true if the file gives the source of a bind mount as a relative path.
	IsRelative bool
	IsReadOnly bool
	// Type is the type in the long syntax, such as tmpfs. It is empty in the short syntax.
	Type string
	// From is the entry in the file.
	From *Value
}

// decodeMount reads TARGET, SOURCE:TARGET[:OPTIONS] or the long syntax.
func decodeMount(v *Value) Mount {
	m := Mount{
		Source: v.Get("source").Text, Subpath: v.Get("volume").Get("subpath").Text, Target: v.Get("target").Text,
		IsReadOnly: isTrue(v.Get("read_only").Text), Type: v.Get("type").Text, From: v,
	}
	m.IsBind = m.Type == "bind"
	if v.isScalar() {
		parts := strings.Split(v.Text, ":")
		m.Target = parts[0]
		if len(parts) > 1 {
			m.Source, m.Target, m.IsBind = parts[0], parts[1], strings.IndexAny(parts[0], "./~") == 0
		}
		m.IsReadOnly = len(parts) > 2 && slices.Contains(strings.Split(parts[2], ","), "ro")
	}
	if m.IsBind {
		m.IsRelative = strings.IndexAny(m.Source, "/~") != 0
		m.Source = v.absPath(m.Source)
	}
	m.Target = path.Clean(m.Target)
	return m
}

// FileGrant is an entry of the secrets or the configs of a service.
type FileGrant struct {
	// Name is the name of the secret or the config in the project.
	Name string
	// Target is the absolute path in the container.
	Target string
	// File is the absolute path of the file that has the content, and Variable is the variable that has it. Both
	// are empty if the content is external, or is written in the compose file.
	File, Variable string
	// From is the entry in the file.
	From *Value
}

// decodeFileGrants reads the secrets or the configs of a service. definitions is the top-level map with the same
// key. A relative target starts at targetDir.
func (l *loader) decodeFileGrants(list, definitions *Value, targetDir string) (grants []FileGrant) {
	for _, v := range list.asList() {
		if !l.countWork(len(definitions.Items)) {
			return nil
		}
		grant := FileGrant{Name: v.scalarOrKey("source").Text, Target: joinUnlessAbs(targetDir, targetOfFile(v)), From: v}
		definition := definitions.Get(grant.Name)
		l.countWork(len(definition.Items))
		grant.Variable = definition.Get("environment").Text
		if file := definition.Get("file"); file.Text != "" {
			grant.File = file.absPath(file.Text)
		}
		l.countWork(len(grant.File))
		grants = append(grants, grant)
	}
	return grants
}

// decodeBuildContext returns the absolute path of the folder from which an image is built. It returns "" if the
// service has no build, or is built from a remote repository.
func decodeBuildContext(build *Value) string {
	context := build.scalarOrKey("context")
	switch {
	case build.IsNull || isRemote(context.Text):
		return ""
	case context.IsNull:
		context = build
	}
	return context.absPath(cmp.Or(context.Text, "."))
}
