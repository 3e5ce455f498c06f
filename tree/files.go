package tree

import (
	"slices"
	"strings"
)

// EnvFiles is the variable that holds the path of a program's shipped files.
const EnvFiles = "FILES"

// Files is a folder that the cluster stores and brings to the node of a worker. A tree file names its source:
// Path, or URL with SHA256. The command that applies the file uploads the folder, and replaces Path and URL by
// Digest.
type Files struct {
	// Arch is the architecture that the folder is for, as GOARCH names it. If it is empty, the folder is for all.
	Arch string `json:"arch,omitempty"`
	// Path is a folder, relative to the tree file.
	Path string `json:"path,omitempty"`
	// URL is an archive or a single file, and SHA256 is its checksum in hex.
	URL    string `json:"url,omitempty"`
	SHA256 string `json:"sha256,omitempty"`
	// Digest identifies the content of the folder: "sha256:" and 64 hex digits.
	Digest string `json:"digest,omitempty"`
}

// FilesFor returns the folder for an architecture. It returns false if there is none.
func FilesFor(all []Files, arch string) (Files, bool) {
	i := slices.IndexFunc(all, func(f Files) bool { return f.Arch == "" || f.Arch == arch })
	if i < 0 {
		return Files{}, false
	}
	return all[i], true
}

// ShippedFolders returns all folders that the cluster stores for the program: its files or its image for each
// architecture, and then the files of its mounts and its first content. The caller must not change the result.
func (p *Program) ShippedFolders() []Files {
	if p.Container == nil {
		return p.Files
	}
	all := slices.Clip(p.Container.Folders)
	for _, m := range p.Container.Mounts {
		if m.Host == "" {
			all = append(all, m.Files)
		}
	}
	for _, m := range p.Container.FirstContent {
		all = append(all, m.Files)
	}
	return all
}

// FoldersFor returns the folders that a node with this architecture needs, out of the result of
// Program.ShippedFolders. It returns false if the files or the image exist only for other architectures.
func FoldersFor(all []Files, arch string) (needed []Files, found bool) {
	isForOther := func(f Files) bool { return f.Arch != "" && f.Arch != arch }
	switch {
	case !slices.ContainsFunc(all, isForOther):
		return all, true
	case !slices.ContainsFunc(all, func(f Files) bool { return f.Arch != "" && f.Arch == arch }):
		return nil, false
	}
	return slices.DeleteFunc(slices.Clone(all), isForOther), true
}

// IsUploaded reports whether the command that applies a tree file has done its part for the program: its files, its
// image and its mounts have digests, and Container.Expose is cleared.
func (p *Program) IsUploaded() bool {
	if c := p.Container; c != nil && (len(c.Folders) == 0 || c.Expose) {
		return false
	}
	return !slices.ContainsFunc(p.ShippedFolders(), func(f Files) bool { return !ValidDigest(f.Digest) })
}

// ValidDigest reports whether s has the form of Files.Digest.
func ValidDigest(s string) bool {
	digits, found := strings.CutPrefix(s, "sha256:")
	return found && len(digits) == 64 && strings.Trim(digits, "0123456789abcdef") == ""
}

// filesPrerequisite returns Prerequisites.Files.
func (p *Program) filesPrerequisite() string {
	var lines []string
	for _, f := range p.ShippedFolders() {
		lines = append(lines, f.Arch+" "+f.Digest)
	}
	return strings.Join(lines, "\n")
}

func (f Files) hasValidSource() bool {
	return ValidDigest(f.Digest) || f.Digest == "" && (f.Path != "" || f.URL != "")
}

func validateFiles(path string, all []Files) error {
	for i, f := range all {
		switch {
		case !f.hasValidSource():
			return specError("spec.files.source", text(path))
		case f.Arch == "" && len(all) > 1, slices.ContainsFunc(all[:i], func(other Files) bool { return other.Arch == f.Arch }):
			return specError("spec.files.arch", text(path))
		}
	}
	return nil
}
