package spec

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// architectures are the values of GOARCH for Linux.
var architectures = []string{"386", "amd64", "arm", "arm64", "loong64", "mips", "mips64", "mips64le", "mipsle", "ppc64", "ppc64le", "riscv64", "s390x"}

// architectureAliases maps the names that uname and other tools print to those of architectures.
var architectureAliases = map[string]string{
	"x86_64": "amd64", "x86-64": "amd64", "x64": "amd64", "aarch64": "arm64", "armv7": "arm", "armv7l": "arm", "armhf": "arm", "i386": "386", "i686": "386",
}

const (
	exampleChecksum = "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"
	exampleDigest   = "sha256:" + exampleChecksum
	downloadHint    = "write files: {url: https://…, sha256: …} with the checksum that sha256sum prints for the file"
)

var filesTable = table[tree.Files]{name: "files", doc: "A download (`url` and `sha256`), or files that the cluster already has (`digest`).",
	entries: []entry[tree.Files]{
		bind(entry[tree.Files]{name: "url", field: "Files.URL", examples: []any{"https://example.com/api.tar.gz"},
			doc: "An archive (tar, tar.gz, tar.bz2 or zip) or a single program. `apply` downloads it; the nodes never see the URL."},
			omitZero(downloadURLKind()), "", func(f *tree.Files) *string { return &f.URL }),
		bind(entry[tree.Files]{name: "digest", field: "Files.Digest", examples: []any{exampleDigest},
			doc: "Identifies a folder that was uploaded for this tree. `apply` puts it in place of the path or the URL."},
			omitZero(digestKind()), "", func(f *tree.Files) *string { return &f.Digest }),
		bind(entry[tree.Files]{name: "sha256", field: "Files.SHA256", examples: []any{exampleChecksum},
			doc: "Checksum of the downloaded file, as `sha256sum` prints it. Required with `url`."},
			omitZero(checksumKind()), "", func(f *tree.Files) *string { return &f.SHA256 }),
	}}

// shippingEntries returns the keys that give a worker its program and a place for its data.
func shippingEntries() []entry[draft] {
	files := bind(entry[draft]{name: "files", workerOnly: true, restarts: true, field: "Program.Files",
		examples: []any{"./build", map[string]any{"amd64": "./x86", "arm64": "./arm"}, map[string]any{"url": "https://example.com/api.tar.gz", "sha256": exampleChecksum}},
		doc: "A folder or a single file, relative to the tree file, that `apply` uploads and the cluster brings to the nodes. " +
			"It can also be a [download](#files), or a map with a source for each architecture: `{amd64: ./x86, arm64: ./arm}`. " +
			"The folder is read-only. It is the working directory of the program, and its path is in `$(FILES)`."},
		filesKind(), nil, func(d *draft) *[]tree.Files { return &d.program.Files })
	files.summarize = func(d *draft) string { return formatByArchitecture(d.program.Files, summarizeSource) }
	return []entry[draft]{files, volumesEntry(), backupEntry(), mirrorEntry()}
}

// filesKind accepts one source, or a map with a source for each architecture. It sorts the sources by architecture,
// so that their order in the file restarts nothing.
func filesKind() kind[[]tree.Files] {
	source := sourceKind()
	byArch := dictKind("a map of architectures", source, checkArchitecture)
	byArch.schema["propertyNames"], byArch.schema["minProperties"] = map[string]any{"enum": architectures}, 1
	return kind[[]tree.Files]{
		schema: map[string]any{"anyOf": []any{source.schema, byArch.schema}},
		read: func(r *reader, n *node) (all []tree.Files, _ bool) {
			if !isMapOfArchitectures(n) {
				f, ok := source.read(r, n)
				return []tree.Files{f}, ok
			}
			sources, ok := byArch.read(r, n)
			for _, arch := range slices.Sorted(maps.Keys(sources)) {
				f := sources[arch]
				f.Arch = arch
				all = append(all, f)
			}
			return all, ok
		},
		write: func(all []tree.Files) string { return formatByArchitecture(all, source.write) },
	}
}

// isMapOfArchitectures reports whether n is a map with keys, none of which is a key of filesTable.
func isMapOfArchitectures(n *node) bool {
	return len(n.pairs) > 0 && !slices.ContainsFunc(n.pairs, func(p pair) bool { return slices.Contains(filesTable.keyNames(), p.key.text) })
}

// checkArchitecture returns an error message if name is not an architecture, and otherwise "".
func checkArchitecture(name string) string {
	if slices.Contains(architectures, name) {
		return ""
	}
	hint := didYouMean(name, slices.Concat(architectures, filesTable.keyNames()))
	if arch := architectureAliases[strings.ToLower(name)]; arch != "" {
		hint = "write " + arch
	}
	return fmt.Sprintf("%q is not an architecture; %s", textutil.Shorten(name, maxQuoted), cmp.Or(hint, "write files: ./build, or {amd64: ./x86, arm64: ./arm}"))
}

func formatByArchitecture(all []tree.Files, format func(tree.Files) string) string {
	if len(all) == 0 {
		return ""
	}
	if len(all) == 1 && all[0].Arch == "" {
		return format(all[0])
	}
	var parts []string
	for _, f := range all {
		parts = append(parts, quoteYAML(f.Arch)+": "+format(f))
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

// sourceKind accepts a path, or a map with the keys of filesTable. A source that has a digest is written without
// its path and its URL.
func sourceKind() kind[tree.Files] {
	long := filesTable.asKind()
	long.schema["oneOf"] = []any{map[string]any{"required": []any{"url", "sha256"}}, map[string]any{"required": []any{"digest"}}}
	return kind[tree.Files]{
		schema: map[string]any{"anyOf": []any{textKind().schema, long.schema}},
		read: func(r *reader, n *node) (tree.Files, bool) {
			switch {
			case n.typ == mapValue:
				f, ok := long.read(r, n)
				return f, ok && r.checkSourceKeys(n, f)
			case n.typ == listValue:
				r.addMustBeError(n, "one folder", "put the files into one folder, or name a folder above them and list the rest in its .selfwareignore")
			case n.typ == nullValue:
				r.addMustBeError(n, "a path or a map, such as ./build", "")
			case strings.Contains(n.text, "://"):
				r.addError(n.withoutText(), downloadHint, "%s is a URL, which needs a checksum", r.key)
			default:
				folder, ok := readText(r, n)
				return tree.Files{Path: folder}, ok
			}
			return tree.Files{}, false
		},
		write: func(f tree.Files) string {
			switch {
			case f.Digest != "":
				f.URL = ""
			case f.URL == "":
				return quoteYAML(f.Path)
			}
			return long.write(f)
		},
	}
}

// checkSourceKeys reports a map n that is neither a URL with its checksum nor a digest.
func (r *reader) checkSourceKeys(n *node, f tree.Files) bool {
	switch {
	case f.URL != "" && f.Digest != "":
		r.addError(n, "leave out digest; the checksum of a download belongs in sha256", "%s has both url and digest", r.key)
	case f.URL != "" && f.SHA256 == "":
		r.addError(n, "add sha256 with the checksum that sha256sum prints for the file", "%s has a url but no checksum", r.key)
	case f.URL == "" && f.Digest == "":
		r.addError(n, "write files: ./build, or {url: https://…, sha256: …}", "%s has neither a path nor a url", r.key)
	default:
		return true
	}
	return false
}

// withoutText returns a node with only the position of n, for an error that must not show the value.
func (n *node) withoutText() *node { return &node{line: n.line, col: n.col} }

// downloadURLKind accepts an HTTP URL. Its errors never show the URL, which may hold a token.
func downloadURLKind() kind[string] {
	k := textKind()
	k.schema = map[string]any{"type": "string", "pattern": "^[Hh][Tt][Tt][Pp][Ss]?://.+"}
	k.read = func(r *reader, n *node) (string, bool) {
		if n.text == "" {
			return readText(r, n)
		}
		u, err := url.Parse(n.text)
		if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" {
			r.addError(n.withoutText(), "for a local folder or file, write files: ./build", "%s must be a URL that begins with http:// or https:// and a host", r.key)
			return "", false
		}
		return n.text, true
	}
	return k
}

// checksumKind accepts a SHA-256 in hex, with or without "sha256:", and stores the digits in lower case.
func checksumKind() kind[string] {
	return kind[string]{
		schema: map[string]any{"type": []any{"string", "number"}, "pattern": "^(sha256:)?[0-9A-Fa-f]{64}$"},
		read: func(r *reader, n *node) (string, bool) {
			digits := strings.ToLower(strings.TrimPrefix(n.text, "sha256:"))
			if !tree.ValidDigest("sha256:" + digits) {
				r.addMustBeError(n, "64 hex digits", "sha256sum prints them for a file")
				return "", false
			}
			return digits, true
		},
		write: quoteYAML,
	}
}

func digestKind() kind[string] {
	return kind[string]{
		schema: map[string]any{"type": "string", "pattern": "^sha256:[0-9a-f]{64}$"},
		read: func(r *reader, n *node) (string, bool) {
			if !tree.ValidDigest(n.text) {
				r.addMustBeError(n, "sha256: and 64 hex digits", "to upload a folder, write files: ./build")
				return "", false
			}
			return n.text, true
		},
		write: quoteYAML,
	}
}

// summarizeSource returns a source as Diff shows it: with shortened hashes, and without the secret parts of a URL.
func summarizeSource(f tree.Files) string {
	const digits = 12
	switch {
	case f.Digest != "" && f.SHA256 != "":
		return fmt.Sprintf("%.*s (from the download %.*s)", len("sha256:")+digits, f.Digest, digits, f.SHA256)
	case f.Digest != "":
		return fmt.Sprintf("%.*s", len("sha256:")+digits, f.Digest)
	case f.URL != "":
		return fmt.Sprintf("%s (checksum %.*s)", textutil.PublicURL(f.URL), digits, f.SHA256)
	}
	return quoteYAML(f.Path)
}

// summarizePool returns the value of the key pool as Diff shows it, without the secret parts of URLs.
func summarizePool(d *draft) string {
	if d.pool == nil {
		return ""
	}
	pool, template := *d.pool, *d.pool.template
	pool.template, template.program.Files = &template, slices.Clone(template.program.Files)
	for i, f := range template.program.Files {
		if f.URL != "" {
			template.program.Files[i].URL = textutil.PublicURL(f.URL)
		}
	}
	template.container.Mounts = withPublicURLs(template.container.Mounts)
	template.container.FirstContent = withPublicURLs(template.container.FirstContent)
	return poolTable().formatInline(&pool)
}

// withPublicURLs returns a copy of mounts without the secret parts of URLs.
func withPublicURLs(mounts []tree.Mount) []tree.Mount {
	mounts = slices.Clone(mounts)
	for i, m := range mounts {
		if m.Files.URL != "" {
			mounts[i].Files.URL = textutil.PublicURL(m.Files.URL)
		}
	}
	return mounts
}

// checkPathsInFiles reports the paths of a child with files that leave its folder, or that expect it to change.
func (c *checker) checkPathsInFiles(d *draft) {
	p := &d.program
	if len(p.Files) == 0 {
		return
	}
	if dir := path.Clean(p.Dir); path.IsAbs(dir) || dir == ".." || strings.HasPrefix(dir, "../") {
		c.addError(d.nodeFor("dir"), "write a relative path such as bin, or leave dir out", "with files, dir must be a folder inside them, not %q", textutil.Shorten(p.Dir, maxQuoted))
	}
	if p.PIDFile != "" && !path.IsAbs(p.PIDFile) {
		c.addError(d.nodeFor("pid_file"), "write an absolute path, or keep the program in the foreground",
			"pid_file %q would be in the folder of files, which is read-only", textutil.Shorten(p.PIDFile, maxQuoted))
	}
	if name := firstRelativePath(p.WatchFiles); name != "" {
		c.addError(d.nodeFor("watch_files"), "leave it out, since applying changed files restarts the child; to watch a file of the machine, write an absolute path",
			"watch_files: %q would be in the folder of files, which never changes", textutil.Shorten(name, maxQuoted))
	}
	if p.Log != nil && p.Log.File != "" && !path.IsAbs(p.Log.File) {
		c.addError(d.nodeFor("log"), "write an absolute path", "log: %q would be in the folder of files, which is read-only", textutil.Shorten(p.Log.File, maxQuoted))
	}
	if p.Writes == nil {
		return
	}
	if name := firstRelativePath(p.Writes.List); name != "" {
		c.addError(d.nodeFor("writes"), "keep data in a volume, such as volumes: [data], list the folder in scratch, or write an absolute path",
			"writes: %q would be in the folder of files, which is read-only", textutil.Shorten(name, maxQuoted))
	}
}

func firstRelativePath(paths []string) string {
	for _, name := range paths {
		if !path.IsAbs(name) {
			return name
		}
	}
	return ""
}

// checkFolderVariables reports env and uses that set the variable of the child's files or of one of its volumes.
func (c *checker) checkFolderVariables(d *draft) {
	folders := tree.Program{Files: d.program.Files, Volumes: d.program.Volumes}
	for _, name := range folders.Variables() {
		owner := "volumes"
		if name == tree.EnvFiles {
			owner = "files"
		}
		for _, key := range []string{"env", "uses"} {
			if p, given := d.nodeFor(key).get(name); given {
				c.addError(p.key, "leave it out, or choose another name", "%s has %s, which the key %s sets", key, name, owner)
			}
		}
	}
}
