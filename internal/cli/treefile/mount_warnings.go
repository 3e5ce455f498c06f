package treefile

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// dockerMountOptions are the words that Docker accepts after the path of a volume or a tmpfs.
const dockerMountOptions = "ro rw z Z U nocopy cached delegated consistent shared rshared slave rslave private rprivate " +
	"size mode uid gid exec noexec nosuid nodev"

// mountOptionWarnings warns of each path of a program that ends with options for Docker, such as /data:ro.
func mountOptionWarnings(child string, p *tree.Program) (warnings []string) {
	paths := slices.Concat(p.Scratch, p.Container.HostPaths())
	for _, v := range p.Volumes {
		paths = append(paths, v.Path, v.Subfolder)
	}
	if c := p.Container; c != nil {
		paths = append(paths, c.Scratch...)
		for _, m := range c.Mounts {
			paths = append(paths, m.Path)
		}
	}
	for _, path := range paths {
		meant, suffix, _ := strings.Cut(path, ":")
		options := strings.FieldsFunc(suffix, func(r rune) bool { return strings.ContainsRune(":,= ", r) })
		if !slices.ContainsFunc(options, func(option string) bool { return slices.Contains(strings.Fields(dockerMountOptions), option) }) {
			continue
		}
		advice := fmt.Sprintf("Write %q", meant)
		if slices.Contains(options, "ro") {
			advice += ", with `read_only: true` for a volume or a host mount"
		}
		warnings = append(warnings, fmt.Sprintf("warning: %s: %q is taken as the name of a folder, because a path cannot have Docker's options. "+
			"The program will not find its files at %s. %s.", child, path, meant, advice))
	}
	return warnings
}
