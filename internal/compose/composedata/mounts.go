package composedata

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/remote/gitindex"
)

// This file lists the mounts of each child. A service that mounts a folder must see all that is in it, so it also gets
// the volumes and the shipped files inside that folder.

// listing is a mount that has the volume of a root.
type listing struct {
	use    *use
	target string
	// isDirect is true if the use names the root itself, and not a folder inside or around it.
	isDirect bool
}

// listTargets returns the paths in the container at which the Compose file mounts something.
func (pl *planner) listTargets(s *compose.Service) []string {
	targets := tmpfsTargets(s)
	for _, u := range pl.uses[s.Name] {
		targets = append(targets, u.Target)
	}
	return targets
}

// listMounts returns the mounts of a service.
func (pl *planner) listMounts(s *compose.Service) (mounts []Mount) {
	taken := pl.listTargets(s)
	for _, u := range pl.uses[s.Name] {
		if u.source == nil {
			mounts = append(mounts, Mount{Mount: u.Mount})
			continue
		}
		if !u.source.hasOnlyData {
			mounts = append(mounts, u.source.mountFor(u, ""))
		}
		mounts = append(mounts, u.source.trackedMountsFor(u, "", taken)...)
		for _, inner := range pl.listSourcesInside(u.source) {
			relative := inner.key[len(u.source.key)+1:]
			if len(mounts) <= MaxMounts && pl.needsOwnMount(inner) && !u.isCoveredAt(relative, taken) {
				mounts = append(mounts, inner.mountFor(u, relative))
				mounts = append(mounts, inner.trackedMountsFor(u, relative, taken)...)
			}
		}
	}
	return withoutRepeatedTargets(mounts)
}

// withoutRepeatedTargets removes each shipped mount whose target has a volume or an earlier shipped mount.
func withoutRepeatedTargets(mounts []Mount) []Mount {
	seen := make(map[string]bool)
	for _, m := range mounts {
		seen[m.Target] = seen[m.Target] || m.Kind == Data
	}
	return slices.DeleteFunc(mounts, func(m Mount) bool {
		isRepeated := seen[m.Target] && m.Kind == Shipped
		seen[m.Target] = true
		return isRepeated
	})
}

func (pl *planner) listSourcesInside(s *source) (inside []*source) {
	first, _ := slices.BinarySearch(pl.keys, s.key+"/")
	for _, key := range pl.keys[first:] {
		if !paths.IsWithin(key, s.key) {
			break
		}
		inside = append(inside, pl.sources[key])
	}
	return inside
}

// needsOwnMount reports whether a mount of the folder around s would not show the current content of s.
func (pl *planner) needsOwnMount(s *source) bool {
	outer := pl.findEnclosing(s.key, func(*source) bool { return true })
	if s.kind == Data {
		return s.root == s || s.mustExist
	}
	return s.kind == Scratch || s.kind != outer.kind && (outer.kind == Data || len(s.uses) == 0)
}

// isCoveredAt reports whether another mount of the service hides a path inside the mount of u.
func (u *use) isCoveredAt(relative string, taken []string) bool {
	return slices.ContainsFunc(taken, func(other string) bool {
		return len(other) > len(u.Target) && paths.IsWithin(path.Join(u.Target, relative), other)
	})
}

// mountFor returns the mount that shows s to u. s is at a relative path inside the source of u, or is that source.
func (s *source) mountFor(u *use, relative string) Mount {
	m := Mount{Mount: u.Mount, Kind: s.kind, IsOfImage: u.isOfImage, source: s}
	if relative != "" {
		m.Source, m.Target = s.path, path.Join(u.Target, relative)
	}
	if s.kind != Data {
		m.Source = s.path // a named volume may stand for it
		return m
	}
	m.Volume, m.Subfolder = &s.root.volume, strings.TrimPrefix(s.key[len(s.root.key):], "/")
	if s.root.isFile {
		m.Subfolder = filepath.Base(s.key)
	}
	s.root.listed = append(s.root.listed, listing{use: u, target: m.Target, isDirect: relative == "" && s.root == s})
	return m
}

// trackedMountsFor returns the shipped entries that are mounted over the volume of s. The arguments are as for mountFor.
func (s *source) trackedMountsFor(u *use, relative string, taken []string) (mounts []Mount) {
	for _, name := range s.tracked {
		if inside := path.Join(relative, name); !u.isCoveredAt(inside, taken) {
			m := Mount{Mount: u.Mount, Kind: Shipped}
			m.Source, m.Target = filepath.Join(s.path, name), path.Join(u.Target, inside)
			mounts = append(mounts, m)
		}
	}
	return mounts
}

// enclosesOnlyData returns the value for source.hasOnlyData.
func (pl *planner) enclosesOnlyData(s *source) bool {
	var roots []string
	for _, inner := range pl.listSourcesInside(s) {
		if inner.root == inner {
			roots = append(roots, inner.key)
		}
	}
	return s.kind != Data && s.kind != Scratch && len(roots) > 0 && leadsOnlyTo(s.key, roots)
}

// leadsOnlyTo reports whether each entry of dir is one of the sorted paths, or a folder that leads only to them.
func leadsOnlyTo(dir string, paths []string) bool {
	entries, _ := os.ReadDir(dir)
	return !slices.ContainsFunc(entries, func(entry fs.DirEntry) bool {
		name := filepath.Join(dir, entry.Name())
		if _, isListed := slices.BinarySearch(paths, name); isListed || gitindex.IsPlaceholder(entry.Name()) {
			return false
		}
		return !gitindex.HasPathInside(paths, name) || !leadsOnlyTo(name, paths)
	})
}

// completeVolumes fills in the volumes that some child has, and returns them sorted by name.
func (pl *planner) completeVolumes() (volumes []*Volume) {
	var roots []*source
	for _, key := range pl.keys {
		if s := pl.sources[key]; len(s.listed) > 0 {
			roots = append(roots, s)
		}
	}
	for _, s := range roots {
		v, first := &s.volume, s.listed[0].use
		isAnonymous := s.path == "" && v.DockerName == ""
		v.IsShared = len(s.listed) > 1 || !isAnonymous && hasReplicas(first.service)
		volumes = append(volumes, v)
		if s.path == "" {
			continue
		}
		v.Path, v.IsFile, v.HasContent = s.path, s.isFile, hasEntries(s.key)
		for _, inner := range pl.listSourcesInside(s) {
			if len(inner.listed) > 0 && !inner.isFile {
				v.Excluded = append(v.Excluded, inner.key[len(s.key)+1:])
			}
		}
	}
	pl.nameVolumes(roots)
	slices.SortFunc(volumes, func(a, b *Volume) int { return strings.Compare(a.Name, b.Name) })
	return volumes
}

func hasReplicas(s *compose.Service) bool {
	scale, _ := strconv.Atoi(s.Settings.Get("scale").Text)
	replicas, _ := strconv.Atoi(s.Settings.Get("deploy").Get("replicas").Text)
	return max(scale, replicas) > 1
}
