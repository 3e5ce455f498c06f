package importer

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/treefile/compose"
	"github.com/selfware/selfware/tree"
)

// This file converts the volumes, tmpfs and configs of a service into the volumes, mounts and scratch of its child.

const (
	// maxStorageEntries is more than the volumes, mounts and scratch folders that a child can have.
	maxStorageEntries = 3 * tree.MaxMounts
	// machineOnlyPaths matches the paths of a machine that are of no use to a container without privileges.
	machineOnlyPaths = `^/$|^/(dev|proc|sys|run|var/run|boot|(usr/)?lib/modules|var/lib/docker)(/|$)|^/usr/src$|\.sock$`
	// systemPaths matches the files and folders that every machine has, and that containers only read.
	systemPaths = `^/etc/(localtime|timezone|machine-id|os-release|passwd|group|ssl/certs(/.*)?)$|^/usr/share/(zoneinfo|ca-certificates|fonts)(/|$)`
	// dataPaths matches the folders of a container in which programs usually keep their data.
	dataPaths = `^/(var/(lib|log|opt)|bitnami)(/|$)|/(data|uploads|storage|logs?|cache)$`
)

// serviceStorage converts the storage of one service.
type serviceStorage struct {
	*composeService
	from    *setting
	known   []string          // the VOLUMEs of the image
	targets []string          // the paths in the container at which something is mounted
	shipped map[string]string // the sources of the mounts that are shipped, by their targets
}

func (s *composeService) convertStorage() {
	st := &serviceStorage{composeService: s, from: s.takeSetting("volumes"), known: knownVolumes(s.Image), shipped: make(map[string]string)}
	tmpfs := s.takeSetting("tmpfs")
	if len(s.Mounts)+len(s.Configs)+len(tmpfs.listItems()) > maxStorageEntries {
		s.c.leftOutBecause = fmt.Sprintf("it has more than %d volumes and other mounts", maxStorageEntries)
		return
	}
	for _, m := range s.Mounts {
		st.convertMount(m)
	}
	for _, text := range tmpfs.itemTexts() {
		target, _, _ := strings.Cut(text, ":")
		st.addScratch(path.Clean(target), tmpfs)
	}
	s.takeSetting("configs")
	for _, config := range s.Configs {
		if config.File == "" {
			s.c.warnOfSkipped(describeComposeItem("configs", config.Name, config.From), "save its content in a file, and add that file to mounts")
		} else {
			st.addShippedMount(compose.Mount{Source: config.File, Target: config.Target, IsReadOnly: true})
		}
	}
	st.addVolumesOfImage()
	st.checkMountPoints()
}

func describeMount(m compose.Mount) string {
	return describeComposeItem("volumes", cmp.Or(m.From.Text, m.Target), m.From)
}

func (st *serviceStorage) convertMount(m compose.Mount) {
	switch {
	case !path.IsAbs(m.Target):
		st.c.warnOfSkipped(describeMount(m), "the path in the container must be absolute")
	case m.Type == "tmpfs":
		st.addScratch(m.Target, st.from)
	case m.IsBind && (m.IsRelative || st.p.src.dir != "/" && isPathWithin(m.Source, st.p.src.dir)):
		st.convertProjectPath(m)
	case m.IsBind:
		st.convertMachinePath(m)
	case m.Type != "" && m.Type != "volume":
		st.c.warnOfSkipped(describeMount(m), "there is no such type of mount")
	case m.Source == "": // scratch would hide what the image has there, but a new volume starts with it
		st.addVolume(st.Name+"-"+path.Base(m.Target), m.Target)
	default:
		st.convertNamedVolume(m)
	}
}

func (st *serviceStorage) convertNamedVolume(m compose.Mount) {
	source := path.Join(m.Source, m.Subpath)
	st.checkSharing(source, m)
	name := st.addVolume(source, m.Target)
	if st.p.volumesWithDriver[m.Source] {
		st.c.warnOfSkipped("the driver of "+describeMount(m), fmt.Sprintf("the volume %s is a new folder on one node; to use other storage, "+
			"mount it on the nodes, and name it with host: in mounts", name))
	}
}

// findVolumesWithDriver returns the names of the volumes that are not ordinary folders of Docker, such as NFS shares.
func findVolumesWithDriver(project *compose.Project) map[string]bool {
	names := make(map[string]bool)
	for _, v := range project.Other.Get("volumes").Items {
		names[v.Key] = !v.Get("driver_opts").IsNull || cmp.Or(v.Get("driver").Text, "local") != "local"
	}
	return names
}

// convertProjectPath converts a bind mount of a file or a folder that belongs to the project.
func (st *serviceStorage) convertProjectPath(m compose.Mount) {
	if isFileMount(m) {
		st.addShippedMount(m)
		return
	}
	isData := !m.IsReadOnly && (slices.Contains(st.known, m.Target) || matchesRegexp(dataPaths, m.Target))
	hasContent := hasEntries(m.Source)
	if hasContent && !isData {
		st.addShippedMount(m)
		return
	}
	st.checkSharing(m.Source, m)
	name, source := st.addVolume(st.Name+"-"+path.Base(m.Target), m.Target), st.p.pathFromTreeFile(m.Source)
	if hasContent {
		st.p.addStep("Stop the service %s, and copy its data: tar -C %s -cf %s.tar . && selfware-node volumes import %s/%[3]s %[3]s.tar",
			st.Name, quoteForShell(source), name, st.p.treeName())
	} else {
		st.c.addRemark("The volume %s takes the place of %s, which is empty or does not exist.", name, source)
	}
}

// convertMachinePath converts a bind mount of an absolute path.
func (st *serviceStorage) convertMachinePath(m compose.Mount) {
	switch {
	case matchesRegexp(`/(docker|podman)\.sock$`, m.Source):
		st.c.warnOfSkipped(describeMount(m), noDockerAPI)
	case matchesRegexp(machineOnlyPaths, m.Source):
		st.c.warnOfSkipped(describeMount(m), "a container has no access to the kernel, the devices and the daemons of its machine")
	case matchesRegexp(systemPaths, m.Source):
		st.addHostMount(m.Source, m.Target, true)
	case m.IsReadOnly || isFileMount(m): // an empty volume would be of no use
		st.addHostMount(m.Source, m.Target, m.IsReadOnly)
		st.p.addStep("Put %s on every node that may run %s. The container has the permissions of \"others\" there.", m.Source, st.Name)
	default:
		st.checkSharing(m.Source, m)
		name := st.addVolume(st.Name+"-"+path.Base(m.Target), m.Target)
		st.c.addRemark("The volume %s takes the place of %s. To use that folder of the node instead, write mounts: {%s: {host: %s}}.",
			name, m.Source, yamlQuote(m.Target), yamlQuote(m.Source))
	}
}

// isFileMount reports whether the source of a bind mount is a file. If it does not exist, the names decide.
func isFileMount(m compose.Mount) bool {
	if info, err := os.Stat(m.Source); err == nil {
		return !info.IsDir()
	}
	const fileName = `[^/]\.[A-Za-z]\w+$` // not conf.d, .ssh or php8.2
	return matchesRegexp(fileName, m.Source) && matchesRegexp(fileName, m.Target)
}

// hasEntries reports whether a folder exists and is not empty. A folder that may not be read counts as not empty,
// because a container has probably written it. Files that only keep the folder in git do not count.
func hasEntries(dir string) bool {
	f, err := os.Open(dir)
	if err != nil {
		return errors.Is(err, fs.ErrPermission)
	}
	defer f.Close()
	names, err := f.Readdirnames(4)
	return err != nil && err != io.EOF || slices.ContainsFunc(names, func(name string) bool {
		return !slices.Contains([]string{".gitkeep", ".keep", ".gitignore"}, name)
	})
}

// isPathWithin reports whether a clean path is dir itself, or is below it.
func isPathWithin(name, dir string) bool { return strings.HasPrefix(name+"/", dir+"/") }

// checkSharing warns if the source of a mount that becomes a volume is already mounted somewhere else.
func (st *serviceStorage) checkSharing(source string, m compose.Mount) {
	if first := st.p.volumeUsers[source]; first != nil {
		st.c.warnOfSkipped("the sharing of "+describeMount(m), fmt.Sprintf("%s; %s mounts it too, and each mount gets a separate volume", oneChildPerVolume, first.Name))
	} else {
		st.p.volumeUsers[source] = st.composeService
	}
}

// addVolume gives the child a volume, and returns its name. That name is valid and unique, and as close as possible to
// the wanted name.
func (st *serviceStorage) addVolume(wanted, target string) string {
	base := cmp.Or(strings.Trim(cachedRegexp(`[^\w-]+|-\W+`).ReplaceAllString(wanted, "-"), "-"), "data")
	volume := tree.Volume{Name: fmt.Sprintf("%.32s", base)}
	for n := len(st.p.volumeNames) + 1; st.p.volumeNames[volume.Variable()]; n++ {
		volume.Name = fmt.Sprintf("%.25s-%d", base, n)
	}
	st.p.volumeNames[volume.Variable()] = true
	st.c.setKey("volumes."+volume.Name, yamlQuote(target), st.from)
	st.targets = append(st.targets, target)
	return volume.Name
}

func (st *serviceStorage) addScratch(target string, from *setting) {
	if target != "/dev/shm" && !slices.Contains(st.targets, target) { // every container has its own /dev/shm
		st.c.appendToList("scratch", yamlQuote(target), from)
		st.targets = append(st.targets, target)
	}
}

func (st *serviceStorage) addHostMount(source, target string, isReadOnly bool) {
	value := "{host: " + yamlQuote(source)
	if isReadOnly {
		value += ", read_only: true"
	}
	st.c.setKey("mounts."+target, value+"}", st.from)
	st.targets = append(st.targets, target)
}

func (st *serviceStorage) addShippedMount(m compose.Mount) {
	source := st.p.pathFromTreeFile(m.Source)
	st.c.setKey("mounts."+m.Target, yamlQuote(source), st.from)
	st.targets, st.shipped[m.Target] = append(st.targets, m.Target), m.Source
	if !m.IsReadOnly {
		st.c.addRemark("Its mounts are read-only copies that apply uploads. If the program writes to one, use a volume instead.")
	}
	if !pathExists(m.Source) {
		st.p.addStep("Create %s, which %s mounts.", source, st.Name)
	}
	i, _ := slices.BinarySearch(st.p.privateFiles, m.Source+"/")
	if i < len(st.p.privateFiles) && isPathWithin(st.p.privateFiles[i], m.Source) {
		st.p.addStep("Move %s if it has passwords: apply uploads the whole folder %q, which %s mounts.",
			st.p.pathFromTreeFile(st.p.privateFiles[i]), source, st.Name)
	}
}

// listPrivateFiles returns the existing files of a project that may have passwords, sorted.
func listPrivateFiles(project *compose.Project, dir string) []string {
	files := []string{filepath.Join(dir, ".env")}
	for _, s := range project.Services {
		for _, secret := range s.Secrets {
			files = append(files, secret.File)
		}
		for _, f := range s.EnvFiles {
			files = append(files, f.Path)
		}
	}
	slices.Sort(files)
	return slices.DeleteFunc(slices.Compact(files), func(name string) bool { return !pathExists(name) })
}

// addVolumesOfImage adds a volume for each known VOLUME of the image at which the service mounts nothing.
func (st *serviceStorage) addVolumesOfImage() {
	hasOldLayout := slices.Contains(st.known, newPostgresVolume) && slices.Contains(st.targets, oldPostgresVolume)
	if hasOldLayout && st.c.findOrAddKey("env").findKey("PGDATA") == nil {
		st.c.setEnv("PGDATA", oldPostgresVolume, nil)
		st.c.addRemark("PGDATA is set because PostgreSQL 18 and later would not keep their data in %s.", oldPostgresVolume)
	}
	for _, target := range st.known {
		if !slices.ContainsFunc(st.targets, func(mounted string) bool { return isPathWithin(target, mounted) }) {
			name := st.addVolume(st.Name+"-"+path.Base(target), target)
			st.c.addRemark("The volume %s is added because the image keeps data in %s.", name, target)
		}
	}
}

// checkMountPoints asks for the folders that are missing where something is mounted inside a shipped folder. Docker
// would create them, but a shipped folder is read-only.
func (st *serviceStorage) checkMountPoints() {
	for _, target := range st.targets {
		outer := ""
		for _, other := range st.targets {
			if other != target && len(other) > len(outer) && isPathWithin(target, other) {
				outer = other
			}
		}
		source, isShipped := st.shipped[outer]
		mountPoint := filepath.Join(source, strings.TrimPrefix(target, outer))
		if !isShipped || pathExists(mountPoint) {
			continue
		}
		command := "mkdir -p"
		if inner := st.shipped[target]; inner != "" && isFileMount(compose.Mount{Source: inner, Target: target}) {
			command = "install -D -m 644 /dev/null"
		}
		st.p.addStep("Create a mount point: %s %s", command, quoteForShell(st.p.pathFromTreeFile(mountPoint)))
	}
}

// noteVolumesOfInstances warns if several instances of the service would have shared a volume.
func (s *composeService) noteVolumesOfInstances() {
	if s.c.valueOf("replicas") == "" {
		return
	}
	for _, m := range s.Mounts {
		source := m.Source
		if !m.IsBind {
			source = path.Join(m.Source, m.Subpath)
		}
		if s.p.volumeUsers[source] == s {
			s.c.warnOfSkipped("the sharing of "+describeMount(m), "each replica gets a separate volume")
		}
	}
}

// pathFromTreeFile returns an absolute path as a path that starts at the folder of the compose file.
func (p *composeProject) pathFromTreeFile(name string) string {
	relative, err := filepath.Rel(p.src.dir, name)
	switch {
	case err != nil:
		return name
	case filepath.IsLocal(relative) && relative != ".":
		return "./" + relative
	}
	return relative
}
