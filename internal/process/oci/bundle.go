package oci

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/process/cgroupfs"
	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/internal/wire/layout"
)

// idPrefix begins the id of each bundle. The id is also the name of a cgroup. Those names are numbers, and the numbers
// that the keeper chooses have no leading zero.
const idPrefix = "0"

// The entries in the layer of a bundle, which is the folder for all that the container writes outside its volumes.
const (
	rootFolder  = "root"
	upperFolder = "upper"
	workFolder  = "work"
	hostsFile   = "hosts"
)

// Place says where the bundles of a node are.
type Place struct {
	Memory  string // a folder on a tmpfs
	Disk    string // a folder in the store
	Cgroups string // the keeper's folder of cgroups
}

// Bundle holds the files of one run. Its methods may block on the disk, and may be called concurrently.
type Bundle struct {
	ID string
	// Inside is the ID of the container that the process joins, or "" if it has a container of its own.
	Inside string
	place  Place

	mu      sync.Mutex
	removed bool
}

// NewBundle returns a bundle with a new ID. It touches no disk.
func (p Place) NewBundle(inside string) *Bundle {
	return p.Bundle(idPrefix+strconv.FormatUint(rand.Uint64(), 10), inside)
}

// Bundle returns the bundle with this ID. It touches no disk.
func (p Place) Bundle(id, inside string) *Bundle { return &Bundle{ID: id, Inside: inside, place: p} }

// FindUnused returns the bundles that exist and are not in use.
func (p Place) FindUnused(inUse map[string]bool) (unused []*Bundle) {
	var ids []string
	for _, folder := range []string{p.Memory, p.Disk} {
		entries, _ := os.ReadDir(folder) // it does not exist until the node has run a container
		for _, entry := range entries {
			if strings.HasPrefix(entry.Name(), idPrefix) && !inUse[entry.Name()] {
				ids = append(ids, entry.Name())
			}
		}
	}
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		unused = append(unused, p.Bundle(id, ""))
	}
	return unused
}

// Start has what is needed to start a process from an image.
type Start struct {
	Container *Container
	Image     *Image
	Process   Process
	// UserNamespace and NetworkNamespace are the paths from netns.Namespaces, unless the container has HostNetwork.
	UserNamespace, NetworkNamespace string
	// Address is the container's address in that network.
	Address netip.Addr
	// Secrets is the folder that the container gets at SecretsPath, or "".
	Secrets string
	// Notify says that the container gets the bundle's NotifySocket.
	Notify bool
}

// Create writes the files for RunArgs or, if the process joins another container, for ExecArgs. The caller must call
// Remove, even after an error.
func (b *Bundle) Create(s *Start) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.removed {
		return fs.ErrClosed
	}
	if err := makeFolders(b.place.Memory, b.memoryPath("")); err != nil {
		return err
	}
	s.Process.appArmorProfile = prepareAppArmorProfile()
	if b.Inside != "" {
		b.createLegacyCgroups()
		return writeJSON(b.memoryPath(processFile), s.Process.toSpec())
	}
	mounts, err := b.createLayer(s)
	if err == nil {
		err = b.mountSubfolders(mounts)
	}
	if err != nil {
		return err
	}
	removeUnfitScratchPoints(mounts)
	addPointsInReadOnlyVolumes(mounts)
	config, err := newConfig(s, b.layerPath(rootFolder), filepath.Join(cgroupfs.PathInHierarchy(b.place.Cgroups), b.ID, wire.ProgramCgroup), mounts)
	if err != nil {
		return err
	}
	return writeJSON(b.memoryPath(configFile), config)
}

// makeFolders creates folders that the root of containers may pass through, as the runtime requires. Other users of the
// machine may not, because a container can create setuid programs.
func makeFolders(folders ...string) error {
	for _, folder := range folders {
		if err := os.Mkdir(folder, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
		if err := errors.Join(os.Chown(folder, 0, layout.FirstID), os.Chmod(folder, 0o710)); err != nil {
			return err
		}
	}
	return nil
}

func writeJSON[T any](path string, value T) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return os.WriteFile(path, text, 0o600)
}

// mountRoot mounts an overlay that shows the image, and takes the container's changes.
func (b *Bundle) mountRoot(image string) error {
	root, upper, work := b.layerPath(rootFolder), b.layerPath(upperFolder), b.layerPath(workFolder)
	if err := errors.Join(os.Mkdir(root, 0o700), os.Mkdir(work, 0o700), makeContainerFolder(upper, 0o755)); err != nil {
		return err
	}
	// Without "volatile", the unmount would sync the whole disk.
	escape := strings.NewReplacer(`\`, `\\`, ",", `\,`, ":", `\:`).Replace
	options := fmt.Sprintf("lowerdir=%s,upperdir=%s,workdir=%s,volatile", escape(image), escape(upper), escape(work))
	if err := unix.Mount("overlay", root, "overlay", 0, options); err != nil {
		return fmt.Errorf("cannot mount an overlay in %s: %w; the node's store must be on a local file system such as ext4 or XFS", b.place.Disk, err)
	}
	return nil
}

// makeContainerFolder creates a folder that belongs to the root of containers.
func makeContainerFolder(path string, mode fs.FileMode) error {
	if err := os.Mkdir(path, 0o700); err != nil {
		return err
	}
	return errors.Join(os.Chown(path, layout.FirstID, layout.FirstID), os.Chmod(path, mode))
}

// createMounts creates the files and folders that the node adds to a container, and returns them with the container's
// own mounts.
func (b *Bundle) createMounts(s *Start) (mounts []Mount, err error) {
	machine, _ := os.ReadFile("/etc/resolv.conf") // without it, the container has no name server either
	resolvConf := string(machine)
	if !s.Container.HostNetwork {
		resolvConf = netns.ResolvConf(resolvConf)
	}
	hosts := netns.WithOwnAddress(s.Container.Hosts, s.Address)
	for _, file := range [][2]string{{hostsFile, hosts}, {"hostname", s.Container.Hostname + "\n"}, {"resolv.conf", resolvConf}} {
		path := b.layerPath(file[0])
		if err := errors.Join(os.WriteFile(path, []byte(file[1]), 0o600), os.Chown(path, layout.FirstID, layout.FirstID), os.Chmod(path, 0o644)); err != nil {
			return nil, err
		}
		mounts = append(mounts, Mount{Source: path, Path: "/etc/" + file[0], ReadOnly: s.Container.ReadOnly})
	}
	scratch, err := b.createScratchFolders(s)
	if err != nil {
		return nil, err
	}
	mounts = append(mounts, scratch...)
	if s.Secrets != "" {
		mounts = append(mounts, Mount{Source: s.Secrets, Path: SecretsPath, ReadOnly: true})
	}
	if s.Notify {
		mounts = append(mounts, Mount{Source: b.NotifySocket(), Path: NotifyPath})
	}
	if s.Container.Init {
		program, err := FindInit()
		if err != nil {
			return nil, err
		}
		mounts = append(mounts, Mount{Source: program, Path: InitPath, ReadOnly: true})
	}
	return append(mounts, s.Container.Mounts...), nil
}

// WriteHosts replaces the container's /etc/hosts. The file is mounted, so it must be changed in place.
func (b *Bundle) WriteHosts(text string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	file, err := os.OpenFile(b.layerPath(hostsFile), os.O_WRONLY|unix.O_NONBLOCK, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // the container has ended
	}
	if err != nil {
		return err
	}
	_, err = file.WriteString(text)
	return errors.Join(err, file.Truncate(int64(len(text))), file.Close())
}

// Unmount removes the container's root, subfolders and tmpfs folders from the mounts of the machine. A running container keeps
// its own copies of these mounts, which end with the container.
func (b *Bundle) Unmount() {
	_ = unix.Unmount(b.layerPath(rootFolder), unix.MNT_DETACH)
	b.detachSubfolders()
	b.detachTmpfs()
}

// Remove deletes all that is left of the run. Its processes must have ended.
func (b *Bundle) Remove() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.removed = true
	b.Unmount()
	b.removeLegacyCgroups()
	if err := b.removeSubfolderPoints(); err != nil {
		return err
	}
	// runc mounts its own binary here for a moment, and may have been killed meanwhile.
	copies, _ := filepath.Glob(filepath.Join(b.memoryPath(stateFolder), b.ID, "runc.*"))
	for _, path := range copies {
		_ = unix.Unmount(path, unix.MNT_DETACH)
	}
	_ = unix.Unmount(b.memoryPath(memoryLayer), unix.MNT_DETACH) // most bundles have none
	return errors.Join(os.RemoveAll(b.memoryPath("")), os.RemoveAll(b.DiskFolder()))
}
