package spec

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

var mountTable = table[tree.Mount]{name: "mount", doc: "A path of the machine (`host`), a download (`url` and `sha256`), or files that the cluster already has (`digest`).",
	entries: []entry[tree.Mount]{
		bind(entry[tree.Mount]{name: "host", field: "Mount.Host", examples: []any{"/srv/media"},
			doc: "A folder or a file of the machine on which the container runs. The container has only the permissions that all users have there."},
			checkedTextKind("an absolute path of the machine", absolutePathHint), "", func(m *tree.Mount) *string { return &m.Host }),
		bind(entry[tree.Mount]{name: "read_only", field: "Mount.ReadOnly", examples: []any{true}, doc: "Makes a `host` mount read-only. Other mounts always are."},
			boolKind(), false, func(m *tree.Mount) *bool { return &m.ReadOnly }),
		bind(entry[tree.Mount]{name: "url", field: "Files.URL", examples: []any{"https://example.com/site.tar.gz"}, doc: "An archive or a single file that `apply` downloads, as for `files`."},
			omitZero(downloadURLKind()), "", func(m *tree.Mount) *string { return &m.Files.URL }),
		bind(entry[tree.Mount]{name: "digest", field: "Files.Digest", examples: []any{exampleDigest}, doc: "Identifies a folder that was uploaded for this tree, as for `files`."},
			omitZero(digestKind()), "", func(m *tree.Mount) *string { return &m.Files.Digest }),
		bind(entry[tree.Mount]{name: "sha256", field: "Files.SHA256", examples: []any{exampleChecksum}, doc: "Checksum of the downloaded file. Required with `url`."},
			omitZero(checksumKind()), "", func(m *tree.Mount) *string { return &m.Files.SHA256 }),
		bind(entry[tree.Mount]{name: "file", field: "Mount.File", examples: []any{"nginx.conf"},
			doc: "With `digest`: the file in the folder that is mounted instead of the folder. `apply` sets it if the source is a single file."},
			checkedTextKind("the name of a file", fileNameHint), "", func(m *tree.Mount) *string { return &m.File }),
	}}

func mountsEntry() entry[draft] {
	e := bind(entry[draft]{name: "mounts", workerOnly: true, restarts: true, field: "Container.Mounts",
		examples: []any{map[string]any{"/etc/nginx/conf.d": "./conf"}, map[string]any{"/media": map[string]any{"host": "/srv/media", "read_only": true}}},
		doc: "Folders and files that appear inside the container, by their path there. A source is a folder or a file relative to the tree file, which `apply` uploads " +
			"and which is read-only, or a [map](#mount) such as `{host: /srv/media}`."},
		mountsKind(mountKind()), nil, func(d *draft) *[]tree.Mount { return &d.container.Mounts })
	e.summarize = func(d *draft) string { return summarizeMounts(d.container.Mounts) }
	return e
}

func firstContentEntry() entry[draft] {
	e := bind(entry[draft]{name: "first_content", workerOnly: true, restarts: true, field: "Container.FirstContent",
		examples: []any{map[string]any{"/var/cache/nginx": "./defaults"}},
		doc: "Shipped files for a volume or a scratch folder, by its path inside the container. A volume gets them " +
			"[once, when it is new](images.md#first-content), and a scratch folder at each start. " +
			"Sources are as in `mounts`, except `host`. With a single file, the path in `scratch` is a writable copy of that file."},
		mountsKind(mountKind()), nil, func(d *draft) *[]tree.Mount { return &d.container.FirstContent })
	e.summarize = func(d *draft) string { return summarizeMounts(d.container.FirstContent) }
	return e
}

// summarizeMounts returns a map of sources as Diff shows it.
func summarizeMounts(mounts []tree.Mount) string {
	summary := mountKind()
	summary.write = summarizeMount
	return mountsKind(summary).write(mounts)
}

// mountsKind accepts a map of paths and their sources. It sorts the mounts by path.
func mountsKind(source kind[tree.Mount]) kind[[]tree.Mount] {
	dict := limitedMapKind(dictKind("a map of paths inside the container and their sources", source, func(name string) string {
		if hint := mountPathHint(name); hint != "" {
			return fmt.Sprintf("%q cannot be a path inside the container; %s", textutil.Shorten(name, maxQuoted), hint)
		}
		return ""
	}), tree.MaxMounts)
	return kind[[]tree.Mount]{
		schema: dict.schema,
		read: func(r *reader, n *node) (mounts []tree.Mount, _ bool) {
			byPath, ok := dict.read(r, n)
			for _, name := range slices.Sorted(maps.Keys(byPath)) {
				m := byPath[name]
				m.Path = name
				mounts = append(mounts, m)
			}
			return mounts, ok
		},
		write: func(mounts []tree.Mount) string {
			byPath := make(map[string]tree.Mount)
			for _, m := range mounts {
				byPath[m.Path] = m
			}
			return dict.write(byPath)
		},
	}
}

// mountKind accepts the source of a mount: a path, or a map with the keys of mountTable. A source that has a digest
// is written without its path and its URL.
func mountKind() kind[tree.Mount] {
	long := mountTable.asKind()
	long.schema["oneOf"] = requiredKeySchemas("host", "url", "digest")
	return kind[tree.Mount]{
		schema: map[string]any{"anyOf": []any{textKind().schema, long.schema}},
		read: func(r *reader, n *node) (m tree.Mount, ok bool) {
			switch {
			case n.typ == mapValue:
				m, ok = long.read(r, n)
				ok = ok && r.checkMountKeys(n, m)
			case n.typ == listValue || n.typ == nullValue:
				r.addMustBeError(n, "a path or a map", "such as ./conf or {host: /srv/media}")
			case strings.Contains(n.text, "://"):
				r.addError(n.withoutText(), "write {url: https://…, sha256: …}", "%s is a URL, which needs a checksum", r.key)
			default:
				m.Files.Path, ok = readText(r, n)
			}
			return m, ok
		},
		write: func(m tree.Mount) string {
			switch {
			case m.Files.Digest != "":
				m.Files.URL = ""
			case m.Files.Path != "":
				return quoteYAML(m.Files.Path)
			}
			return long.write(m)
		},
	}
}

// checkMountKeys reports a map n whose keys do not describe exactly one source.
func (r *reader) checkMountKeys(n *node, m tree.Mount) bool {
	_, hasReadOnly := n.get("read_only")
	switch isShipped := m.Files.URL != "" || m.Files.Digest != ""; {
	case m.Host != "" && m.Files != tree.Files{}:
		r.addError(n, "leave out host, or else url, sha256 and digest", "%s has both a path of the machine and files to ship", r.key)
	case m.Host == "" && !isShipped:
		r.addError(n, "write a path such as ./conf, {host: /srv/media}, or {url: https://…, sha256: …}", "%s has no source", r.key)
	case m.File != "" && m.Files.Digest == "":
		r.addError(n, "leave it out, and name the file itself as the source", "%s has file without digest", r.key)
	case isShipped && hasReadOnly && !m.ReadOnly:
		r.addError(n, "keep data that changes in a volume", "%s cannot have read_only: false, because shipped files are always read-only", r.key)
	default:
		return !isShipped || r.checkSourceKeys(n, m.Files)
	}
	return false
}

// summarizeMount returns the source of a mount as Diff shows it.
func summarizeMount(m tree.Mount) string {
	switch {
	case m.Host != "":
		return mountTable.formatInline(&m)
	case m.File != "":
		return quoteYAML(m.File) + " in " + summarizeSource(m.Files)
	}
	return summarizeSource(m.Files)
}

// mountPathHint returns a hint if name cannot be the path of a mount, a volume or a scratch folder, and otherwise "".
func mountPathHint(name string) string {
	if tree.ValidHostPath(name) && !tree.ValidMountPath(name) {
		return "choose a path other than /, and outside /proc, /sys and /run/secrets"
	}
	return absolutePathHint(name)
}

// absolutePathHint returns a hint if name is not an absolute and clean path, and otherwise "".
func absolutePathHint(name string) string {
	switch clean := path.Clean(name); {
	case tree.ValidHostPath(name):
		return ""
	case !path.IsAbs(name):
		return "write a path that begins with /"
	case tree.ValidHostPath(clean):
		return fmt.Sprintf("write %q", textutil.Shorten(clean, maxQuoted))
	}
	return "write one line of at most 1024 bytes"
}

func fileNameHint(name string) string {
	if tree.ValidMountFile(name) {
		return ""
	}
	return "write a name without a folder, such as nginx.conf"
}

// checkMountPaths reports volumes and scratch folders of a container that have no valid path, and paths that are used
// twice among them and its mounts.
func checkMountPaths(r *reader, d *draft) {
	keys := make(map[string]string) // by path
	claim := func(key, name string) {
		if first := keys[name]; first != "" {
			r.addError(d.nodeFor(key), "give each mount, volume and scratch folder its own path", "%s: the path %q is already used in %s", key, textutil.Shorten(name, maxQuoted), first)
		}
		keys[name] = key
	}
	for _, m := range d.container.Mounts {
		claim("mounts", m.Path)
	}
	for _, name := range d.container.Scratch {
		if hint := mountPathHint(name); hint != "" {
			r.addError(d.nodeFor("scratch"), hint, "scratch cannot have %q", textutil.Shorten(name, maxQuoted))
			continue
		}
		claim("scratch", name)
	}
	for i, v := range d.program.Volumes {
		switch hint := mountPathHint(v.Path); {
		case v.Path == "":
			r.addError(d.nodeFor("volumes"), "write volumes: {"+v.Name+": /path/inside/the/container}", "with image, each volume needs a path")
			return
		case hint != "":
			at := d.volumeKeyNode(i, "path")
			r.addError(at, hint, "volumes.%s must be a path inside the container, not %s", v.Name, at.describe())
		default:
			claim("volumes", v.Path)
		}
	}
}

// checkFirstContent reports first content that is not shipped, or has no folder to go to.
func checkFirstContent(r *reader, d *draft) {
	for _, m := range d.container.FirstContent {
		hasVolume := slices.ContainsFunc(d.program.Volumes, func(v tree.Volume) bool { return v.Path == m.Path })
		switch at, name := d.nodeFor("first_content"), textutil.Shorten(m.Path, maxQuoted); {
		case m.Host != "":
			r.addError(at, "write a path such as ./defaults", "first_content for %q cannot come from the machine", name)
		case !hasVolume && !slices.Contains(d.container.Scratch, m.Path):
			r.addError(at, "add that path to volumes or scratch",
				"first_content: there is no volume or scratch folder at %q", name)
		}
	}
}
