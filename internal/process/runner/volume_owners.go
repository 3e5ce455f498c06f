package runner

import (
	"os"
	"slices"
	"syscall"

	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/internal/wire/layout"
)

// This file looks up the users of all writers of a shared volume, from which the store decides who owns it.

// withWriterIDs returns the volumes of p, after it has completed their Writers. own is the launch of s. It may block on the
// disk.
func (r *Runner) withWriterIDs(p *proc, s *Spec, own *launch, volumes []claim.Volume) []claim.Volume {
	volumes = slices.Clone(volumes)
	for i, v := range volumes {
		if !v.Shared || v.ReadOnly {
			continue
		}
		writers := claim.Writers{RootStillRuns: r.hasRootWriter(p, v.Path)}
		for _, w := range s.Writers[v.Name] {
			w.IDs = lookUpWriter(w, s, own)
			writers.List = append(writers.List, w)
		}
		volumes[i].Writers = writers
	}
	return volumes
}

// lookUpWriter returns the ids of a writer, or nil. own is the launch of s, and also knows the accounts that s mounts.
func lookUpWriter(w claim.Writer, s *Spec, own *launch) *claim.WriterIDs {
	l, err := own, error(nil)
	other := &Spec{User: w.User, Group: w.Group, Folders: &claim.Folders{Files: w.Image}}
	if w.MountPath != "" {
		other.Container = new(oci.Container)
	}
	if other.Container == nil || w.Image != s.Folders.Files || w.User != s.User || w.Group != s.Group {
		l, err = launchWithUser(other)
	}
	if err != nil {
		return nil
	}
	ids := &claim.WriterIDs{UID: uint32(os.Getuid()), GID: uint32(os.Getgid())}
	if l.cred != nil {
		ids.UID, ids.GID = l.cred.Uid, l.cred.Gid
	}
	if l.container == nil {
		return ids
	}
	folder := l.container.image.OpenFolder(w.MountPath)
	defer folder.Close() // it may be nil
	if info, err := folder.Stat(); err == nil {
		st := info.Sys().(*syscall.Stat_t)
		ids.FolderUID, ids.FolderGID = st.Uid, st.Gid
	}
	return ids
}

// hasRootWriter reports whether another child than p runs as root on the volume at path, and may write to it.
func (r *Runner) hasRootWriter(p *proc, path string) bool {
	var pids []int
	r.mu.Lock()
	for _, other := range r.byKey {
		wanted := other.folders.wanted // nil if it was adopted
		mayWrite := wanted == nil || slices.ContainsFunc(wanted.Volumes, func(v claim.Volume) bool { return v.Path == path && !v.ReadOnly })
		if other != p && other.kind == kindChild && mayWrite && slices.Contains(other.folders.volumes, path) {
			pids = append(pids, other.pid)
		}
	}
	r.mu.Unlock()
	return slices.ContainsFunc(pids, func(pid int) bool { return runsAsUser(pid, 0) || runsAsUser(pid, layout.FirstID) })
}
