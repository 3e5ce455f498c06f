package runner

import (
	"debug/elf"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/process/reaper"
)

// This file puts a reaper above each command that joins a container: see package reaper. The runtime gets the reaper's
// binary as a descriptor. That needs no mount.
// The container cannot change that file, because its user namespace does not map the owner.

// openReaperFiles returns this binary. If that is linked dynamically, its loader and its libraries follow. The files stay
// open.
var openReaperFiles = sync.OnceValues(func() (files []*os.File, err error) {
	libraries, err := listOwnLibraries()
	if err != nil {
		return nil, err
	}
	for _, path := range append([]string{"/proc/self/exe"}, libraries...) {
		file, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	files[0], err = makeExecutableForAll(files[0])
	return files, err
})

// listOwnLibraries returns the loader of this process, followed by its libraries. It returns nil for a static binary.
func listOwnLibraries() ([]string, error) {
	binary, err := elf.Open("/proc/self/exe")
	if err != nil {
		return nil, err
	}
	defer binary.Close()
	i := slices.IndexFunc(binary.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_INTERP })
	if i < 0 {
		return nil, nil
	}
	name, noName := io.ReadAll(binary.Progs[i].Open())
	loader, noLoader := filepath.EvalSymlinks(strings.TrimRight(string(name), "\x00"))
	mapped, noMaps := os.ReadFile("/proc/self/maps")
	paths := []string{loader}
	for word := range strings.FieldsSeq(string(mapped)) {
		if isLibrary, _ := filepath.Match("lib*.so*", filepath.Base(word)); isLibrary && !slices.Contains(paths, word) {
			paths = append(paths, word)
		}
	}
	return paths, errors.Join(noName, noLoader, noMaps)
}

// makeExecutableForAll returns program if every user may read and execute it. Otherwise it closes program, and returns a
// copy in memory.
func makeExecutableForAll(program *os.File) (*os.File, error) {
	if info, err := program.Stat(); err != nil || info.Mode()&0o005 == 0o005 {
		return program, err
	}
	defer program.Close()
	fd, err := unix.MemfdCreate("selfware-node", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, err
	}
	writable := os.NewFile(uintptr(fd), "copy of the binary")
	defer writable.Close()
	_, err = io.Copy(writable, program)
	if err := errors.Join(err, writable.Chmod(0o555)); err != nil {
		return nil, err
	}
	return os.Open(descriptorPath(fd))
}

func descriptorPath(fd int) string { return "/proc/self/fd/" + strconv.Itoa(fd) }

// findReaperFiles returns the files of the reaper for s, or nil if s needs no reaper or cannot have one.
func (r *Runner) findReaperFiles(s *Spec, image *oci.Image) []*os.File {
	if !s.Container.Joins {
		return nil
	}
	// Go's runtime reserves much address space at its start.
	for name, needed := range map[string]uint64{"as": 4 << 30, "data": 512 << 20} {
		if limit, isSet := s.Limits[name]; isSet && limit.Soft < needed {
			return nil
		}
	}
	files, err := openReaperFiles()
	if err != nil {
		r.log.Warn("cannot start a reaper for a command, so the container's program may inherit its processes; set init: true", "path", s.Name, "err", err)
		return nil
	}
	if len(files) > 1 { // the machine's loader would load these libraries of the image
		if preloaded, _ := image.ReadFile("/etc/ld.so.preload", 1<<20); len(preloaded) > 0 {
			return nil
		}
	}
	return files
}

// wrapInReaper makes process start as a reaper, whose files follow reaper.StatusFD.
func wrapInReaper(process *oci.Process, files []*os.File) {
	var paths []string
	for i := range files {
		paths = append(paths, descriptorPath(reaper.StatusFD+1+i))
	}
	process.ExtraFiles = 1 + len(files)
	process.Env = reaper.Environment(process.Argv, process.Env, reaper.StatusFD+len(files))
	process.Argv = []string{paths[0], reaper.Word}
	if len(paths) > 1 {
		loader, libraries := paths[1], paths[2:]
		process.Argv = slices.Insert(process.Argv, 0, loader)
		process.Env = append(process.Env, "LD_PRELOAD="+strings.Join(libraries, " "))
	}
}

func (l *launch) hasReaper() bool { return l.container != nil && len(l.container.reaperFiles) > 0 }

// addReaperFiles adds the descriptors that wrapInReaper refers to.
func (f *childFiles) addReaperFiles(p *proc, files []*os.File) (err error) {
	f.places = append(f.places, -1)
	if !p.hasTerminal() { // a runtime that stays would keep the pipe open
		if f.helperPipe, err = f.addPipe(reaper.StatusFD); err != nil {
			return err
		}
	}
	for _, file := range files {
		fd, err := unix.FcntlInt(file.Fd(), unix.F_DUPFD_CLOEXEC, 0)
		if err != nil {
			return fmt.Errorf("cannot copy a descriptor: %v", err)
		}
		f.places = append(f.places, len(f.forKeeper))
		f.forKeeper = append(f.forKeeper, fd)
	}
	return nil
}
