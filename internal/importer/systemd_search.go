package importer

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// This file finds the files of a unit as systemd.unit(5) describes it: the search path, full overrides,
// masks, aliases and drop-ins.

// The folders in which systemd looks for units, highest precedence first. ~ is the user's home, and
// $RUN the user's runtime folder.
const (
	systemUnitDirs = `/etc/systemd/system.control /run/systemd/system.control /run/systemd/transient /run/systemd/generator.early
		/etc/systemd/system /etc/systemd/system.attached /run/systemd/system /run/systemd/system.attached /run/systemd/generator
		/usr/local/lib/systemd/system /lib/systemd/system /usr/lib/systemd/system /run/systemd/generator.late`
	userUnitDirs = `~/.config/systemd/user.control $RUN/systemd/user.control $RUN/systemd/transient $RUN/systemd/generator.early
		~/.config/systemd/user /etc/xdg/systemd/user /etc/systemd/user $RUN/systemd/user /run/systemd/user $RUN/systemd/generator
		~/.local/share/systemd/user /usr/local/share/systemd/user /usr/share/systemd/user /usr/local/lib/systemd/user
		/lib/systemd/user /usr/lib/systemd/user $RUN/systemd/generator.late`
)

// startingDirPattern matches a folder with links to the units that another unit starts.
const startingDirPattern = `\.(wants|requires|upholds)$`

// maxAliasDepth limits a chain of aliases, which may be a circle.
const maxAliasDepth = 8

// Locate returns the file to read for a path. That is the path itself or, for an instance such as
// postgresql@15-main.service that has no file of its own, its template.
func Locate(path string) string {
	if t := templateUnitName(path); !pathExists(path) && pathExists(t) {
		return t
	}
	return path
}

func templateUnitName(unit string) string {
	return cachedRegexp(`@[^/]*(\.service|\.timer)$`).ReplaceAllString(unit, "@$1")
}

// unitSearch is the list of folders that may have files of a unit.
type unitSearch struct {
	dirs     []string   // highest precedence first
	isSystem bool       // dirs are those of the system's systemd
	owner    *user.User // set if dirs are those of this user's systemd --user
}

// systemSearch returns the system's search path below root, which is "" for this machine.
func systemSearch(root string) unitSearch {
	return unitSearch{isSystem: true, dirs: mapStrings(strings.Fields(systemUnitDirs), func(dir string) string { return root + dir })}
}

// userSearch returns the search path of a user. The folders that all users share are below root.
func userSearch(root string, owner *user.User) unitSearch {
	config, data := owner.HomeDir+"/.config", owner.HomeDir+"/.local/share"
	if owner.Uid == fmt.Sprint(importingUID()) {
		home := cmp.Or(os.Getenv("HOME"), owner.HomeDir)
		config, data = cmp.Or(os.Getenv("XDG_CONFIG_HOME"), home+"/.config"), cmp.Or(os.Getenv("XDG_DATA_HOME"), home+"/.local/share")
	}
	own := strings.NewReplacer("~/.config", config, "~/.local/share", data, "$RUN", "/run/user/"+owner.Uid)
	return unitSearch{owner: owner, dirs: mapStrings(strings.Fields(userUnitDirs), func(dir string) string {
		if dir[0] == '/' {
			return root + dir
		}
		return own.Replace(dir)
	})}
}

// searchForDir returns the search path to which a folder belongs. The folder may be in a copy of another
// machine's files, such as /mnt/old/etc/systemd/system. Any other folder is searched alone.
func searchForDir(dir string) unitSearch {
	if root, ok := cutUnitDir(dir, systemUnitDirs); ok {
		return systemSearch(root)
	}
	if m := cachedRegexp(`^(.*)/\.(config|local/share)/systemd/user(\.control)?$`).FindStringSubmatch(dir); m != nil {
		owner := ownerOfHome(m[1])
		owner.HomeDir = m[1]
		return userSearch("", owner).withDirFirst(m[1] + "/.local/share/systemd/user").withDirFirst(m[1] + "/.config/systemd/user").withDirFirst(dir)
	}
	if m := cachedRegexp(`^/run/user/(\d+)/systemd/`).FindStringSubmatch(dir); m != nil {
		uid, _ := parseCount(m[1])
		return userSearch("", lookupAccount(uid)).withDirFirst(dir)
	}
	if root, ok := cutUnitDir(dir, userUnitDirs); ok || strings.HasSuffix(dir, "/systemd/user") {
		return userSearch(root, lookupAccount(importingUID())).withDirFirst(dir)
	}
	return unitSearch{dirs: []string{dir}}
}

// hasStartingLink reports whether a folder such as multi-user.target.wants has a link to a unit.
func (s unitSearch) hasStartingLink(name string) bool {
	for _, dir := range s.dirs {
		entries, _ := os.ReadDir(dir) // most of the folders do not exist
		for _, entry := range entries {
			if !matchesRegexp(startingDirPattern, entry.Name()) {
				continue
			}
			if _, err := os.Lstat(filepath.Join(dir, entry.Name(), name)); err == nil {
				return true
			}
		}
	}
	return false
}

// withDirFirst puts dir first in the search path, unless it is there already.
func (s unitSearch) withDirFirst(dir string) unitSearch {
	if !slices.Contains(s.dirs, dir) {
		s.dirs = append([]string{dir}, s.dirs...)
	}
	return s
}

// cutUnitDir returns what precedes the longest of unitDirs with which dir ends.
func cutUnitDir(dir, unitDirs string) (root string, found bool) {
	for unitDir := range strings.FieldsSeq(unitDirs) {
		if before, ok := strings.CutSuffix(dir, unitDir); ok && (!found || len(before) < len(root)) {
			root, found = before, true
		}
	}
	return root, found
}

// ownerOfHome returns the owner of a home folder. If that is root or unknown, it returns the importing
// user.
func ownerOfHome(home string) *user.User {
	if info, err := os.Stat(home); err == nil {
		if stat, ok := info.Sys().(*syscall.Stat_t); ok && stat.Uid != 0 {
			return lookupAccount(int(stat.Uid))
		}
	}
	return lookupAccount(importingUID())
}

func (s unitSearch) isInstalled() bool { return s.isSystem || s.owner != nil }

// unitFile is the result of looking for a unit.
type unitFile struct {
	name     string // the unit's own name, which differs if it was looked up by an alias
	path     string // empty if the unit has no file
	maskedBy string // the file that keeps systemd from starting the unit, if any
}

// findUnit returns the file that systemd reads for a unit, or would read if the unit were not masked. A
// file for the instance takes precedence over a template in any folder.
func (s unitSearch) findUnit(name string) unitFile {
	found := unitFile{name: name}
	for range maxAliasDepth {
		path := s.findUnmasked(found.name, &found)
		if path == "" {
			path = s.findUnmasked(templateUnitName(found.name), &found)
		}
		target := s.aliasTarget(path, found.name)
		if target == "" {
			found.path = path
			break
		}
		found.name = target
	}
	return found
}

// findUnmasked returns the first file with a name that is not a mask. It records in found a mask that
// comes before the file.
func (s unitSearch) findUnmasked(name string, found *unitFile) string {
	for _, dir := range s.dirs {
		path := filepath.Join(dir, name)
		switch {
		case isMask(path):
			found.maskedBy = cmp.Or(found.maskedBy, path)
		case pathExists(path) || s.aliasTarget(path, name) != "":
			return path
		}
	}
	return ""
}

// aliasTarget returns the name of the unit for which the file at path is an alias, or "". An alias is a
// symbolic link to another name in the search path. name is the unit that was looked up, and supplies the
// instance.
func (s unitSearch) aliasTarget(path, name string) string {
	link, err := os.Readlink(path)
	if err != nil || filepath.Ext(link) != filepath.Ext(name) {
		return ""
	}
	dir, target := filepath.Dir(joinUnlessAbs(filepath.Dir(path), link)), filepath.Base(link)
	if !slices.Contains(s.dirs, dir) && !(s.isSystem && slices.Contains(strings.Fields(systemUnitDirs), dir)) {
		return ""
	}
	target = withInstanceOf(target, name)
	if target == name {
		return ""
	}
	return target
}

// withInstanceOf puts the instance of the unit other into name, if name is a template.
func withInstanceOf(name, other string) string {
	_, instance, _ := strings.Cut(fileStem(other), "@")
	return strings.Replace(name, "@.", "@"+instance+".", 1)
}

// isMask reports whether a unit file or a drop-in is a link to /dev/null, or is empty.
func isMask(path string) bool {
	info, err := os.Stat(path)
	return err == nil && (info.Mode()&fs.ModeCharDevice != 0 || info.Mode().IsRegular() && info.Size() == 0)
}

// findAliases returns the other names of a unit, in alphabetical order.
func (s unitSearch) findAliases(name string) []string {
	aliases := make(map[string]bool)
	for _, dir := range s.dirs {
		entries, _ := os.ReadDir(dir) // most of the folders do not exist
		for _, e := range entries {
			if e.Type()&fs.ModeSymlink == 0 || filepath.Ext(e.Name()) != filepath.Ext(name) {
				continue
			}
			if alias := withInstanceOf(e.Name(), name); alias != name && s.findUnit(alias).name == name {
				aliases[alias] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(aliases))
}

// findDropIns returns the drop-ins of a unit, in the order in which they apply. Of several files with the
// same name, only the one with the highest precedence counts.
func (s unitSearch) findDropIns(name string) ([]string, error) {
	byName := make(map[string]string)
	for _, folder := range s.dropInFolders(name) {
		entries, err := os.ReadDir(folder)
		if errors.Is(err, fs.ErrPermission) {
			return nil, fmt.Errorf("cannot look for drop-ins in %q: permission denied; import it as a user who may read that folder", folder)
		}
		for _, e := range entries {
			if filepath.Ext(e.Name()) == ".conf" && e.Name()[0] != '.' && !e.IsDir() {
				byName[e.Name()] = cmp.Or(byName[e.Name()], filepath.Join(folder, e.Name()))
			}
		}
	}
	var paths []string
	for _, file := range slices.Sorted(maps.Keys(byName)) {
		if _, err := os.Stat(byName[file]); !errors.Is(err, fs.ErrNotExist) && !isMask(byName[file]) {
			paths = append(paths, byName[file])
		}
	}
	return paths, nil
}

// dropInFolders returns the folders that may have drop-ins for a unit, highest precedence first. The last
// ones are those for all units of its type, such as service.d.
func (s unitSearch) dropInFolders(name string) (folders []string) {
	var groups [][]string
	for _, n := range append([]string{name}, s.findAliases(name)...) {
		groups = append(groups, dropInNames(n))
	}
	for _, names := range append(groups, []string{strings.TrimPrefix(filepath.Ext(name), ".")}) {
		for _, dir := range s.dirs {
			for _, n := range names {
				folders = append(folders, filepath.Join(dir, n+".d"))
			}
		}
	}
	return folders
}

// dropInNames returns the names whose drop-ins apply to a unit, highest precedence first. For
// a-b@c.service they are that name, a-b@.service, a-.service, a-@c.service and a-@.service.
func dropInNames(name string) []string {
	suffix := filepath.Ext(name)
	prefix, instance, _ := strings.Cut(fileStem(name), "@")
	var plain, instances []string
	for i := len(prefix) - 2; i > 0; i-- {
		if prefix[i] == '-' {
			plain = append(plain, prefix[:i+1]+suffix)
			instances = append(instances, prefix[:i+1]+"@"+instance+suffix, prefix[:i+1]+"@"+suffix)
		}
	}
	if instance == "" {
		return append([]string{name}, plain...)
	}
	return slices.Concat([]string{name, templateUnitName(name)}, plain, instances)
}

func isSameFile(a, b string) bool {
	first, errFirst := os.Stat(a)
	second, errSecond := os.Stat(b)
	return errFirst == nil && errSecond == nil && os.SameFile(first, second)
}
