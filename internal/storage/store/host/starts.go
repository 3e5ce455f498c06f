package host

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/treeinfo/volumeuse"
	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// This file answers the questions of a start. Only the disk decides whether a start may go on. The store's report
// explains a wait, and makes the start fail if the files do not fit.

const (
	// reportInterval is how often the store is asked for its report while a start waits for its files.
	reportInterval = 250 * time.Millisecond
	// maxReportAge is how long a report is used, and how long the store may take to send it.
	maxReportAge = 5 * time.Second
	// unfitPatience is how long a start waits before a lack of space makes it fail. The plan that lets the store make
	// room for the files may arrive after the order.
	unfitPatience = 2 * time.Second
)

// timedReport is a report of the store, and the time at which it arrived.
type timedReport struct {
	plan.Report
	at time.Time
}

// findFirstContent returns where the first content for a path in a container is on this node, or "" if there is none.
func (h *Host) findFirstContent(treeName string, c *tree.Container, path string) string {
	for _, m := range c.FirstContent {
		if m.Path == path {
			return filepath.Join(store.FilesPath(h.cfg.Dir, treeName, m.Files.Digest), m.File)
		}
	}
	return ""
}

// FoldersOf returns where the files or the image, the mounts and the volumes of a program are on this node. It touches
// no disk.
func (h *Host) FoldersOf(treeName, instance string, p *tree.Program) *claim.Folders {
	f := claim.Folders{Unfit: explainUnfitFolders(p)}
	if needed, _ := tree.FoldersFor(p.ShippedFolders(), runtime.GOARCH); f.Unfit == "" && len(needed) > 0 {
		f.Tree, f.Digest, f.Files = treeName, needed[0].Digest, store.FilesPath(h.cfg.Dir, treeName, needed[0].Digest)
		for _, mount := range needed[1:] {
			f.Mounts = append(f.Mounts, claim.Mount{Digest: mount.Digest, Path: store.FilesPath(h.cfg.Dir, treeName, mount.Digest)})
		}
	}
	for _, v := range p.Volumes {
		name := v.FullName(treeName, instance)
		used := claim.Volume{Name: name, Path: volume.Path(h.cfg.Dir, name), Generation: v.Generation, Opened: v.Opened, Mark: v.Mark}
		used.Shared, used.ReadOnly, used.Subfolder = v.Shared, v.ReadOnly, v.Subfolder
		used.Use = volumeuse.Describe(p, v)
		switch {
		case p.Container != nil:
			used.FirstContent = h.findFirstContent(treeName, p.Container, v.Path)
		case v.Path != "" && f.Files != "":
			used.InFiles, used.FirstContent = v.Path, filepath.Join(f.Files, v.Path)
		}
		f.Volumes = append(f.Volumes, used)
	}
	if f.Files != "" && (len(p.Scratch) > 0 || slices.ContainsFunc(f.Volumes, func(v claim.Volume) bool { return v.InFiles != "" })) {
		f.WorkDir, f.Scratch = filepath.Join(h.cfg.Dir, workDir), p.Scratch
	}
	return &f
}

// explainUnfitFolders returns why the shipped folders of a program cannot be used on this node, or "".
func explainUnfitFolders(p *tree.Program) string {
	what, choices := "files", p.Files
	if p.Container != nil {
		what, choices = "an image", p.Container.Folders
	}
	switch _, found := tree.FilesFor(choices, runtime.GOARCH); {
	case !found && len(choices) > 0:
		var archs []string
		for _, other := range choices {
			archs = append(archs, other.Arch)
		}
		return fmt.Sprintf("it has %s for %s, but this node is %s", what, textutil.AndList(archs), runtime.GOARCH)
	case !p.IsUploaded():
		return "its files were never uploaded; apply the tree file with selfware-node apply"
	}
	return ""
}

// CheckFolders implements claim.Store.
func (h *Host) CheckFolders(f *claim.Folders, waited time.Duration) *claim.Obstacle {
	if f.Unfit != "" {
		return &claim.Obstacle{Outcome: claim.Unfit, Reason: f.Unfit}
	}
	place := volume.Place{Store: h.cfg.Dir, Cluster: h.cfg.ClusterID, Node: h.cfg.NodeID}
	for _, v := range f.Volumes {
		switch err := place.Check(v.Name, v.Generation, v.Opened, v.Mark); {
		case volume.FindingOf(err) == volume.Invalid:
			return &claim.Obstacle{Outcome: claim.Fail, Reason: err.Error()}
		case err != nil && h.isStoreMissing():
			return &claim.Obstacle{Reason: h.Fault()}
		case err != nil:
			return &claim.Obstacle{Reason: textutil.JoinClauses(err.Error(), h.Fault())}
		}
	}
	if f.Files == "" {
		return nil
	}
	var first *claim.Obstacle
	for _, shipped := range append([]claim.Mount{{Digest: f.Digest, Path: f.Files}}, f.Mounts...) {
		if _, err := os.Stat(shipped.Path); err == nil {
			continue
		}
		reason, hopeless := h.explainMissingFiles(plan.Folder{Tree: f.Tree, Digest: shipped.Digest})
		// A child with volumes cannot go to another node, so a failure would only count as a crash.
		if hopeless && waited >= unfitPatience && len(f.Volumes) == 0 {
			return &claim.Obstacle{Outcome: claim.Unfit, Reason: reason}
		}
		first = cmp.Or(first, &claim.Obstacle{Reason: reason})
	}
	return first
}

// ChangeOwner implements claim.Store.
func (h *Host) ChangeOwner(v claim.Volume, uid, gid int) error {
	return volume.PrepareForUse(v.Path, useOfVolume(v, uid, gid))
}

func useOfVolume(v claim.Volume, uid, gid int) volume.Use {
	return volume.Use{
		UID: uid, GID: gid, Shared: v.Shared, ReadOnly: v.ReadOnly, Subfolder: v.Subfolder, Writers: v.Writers,
		FirstContent: v.FirstContent, Own: v.Use, AllUses: v.AllUses,
	}
}

// Fault returns why the store could not be started, or "".
func (h *Host) Fault() string {
	if h.isStoreMissing() {
		return h.missingStoreError().Error()
	}
	fault := h.fault.Load()
	if fault == nil {
		return ""
	}
	if _, is := (*fault).(dirError); is && CheckDir(h.cfg.Dir) == nil {
		return "" // somebody has fixed it, and nothing has needed the store since
	}
	return (*fault).Error()
}

// explainMissingFiles says how far the fetch of a folder has got. hopeless is true if another node would do better.
func (h *Host) explainMissingFiles(folder plan.Folder) (reason string, hopeless bool) {
	wait.Wake(h.reportWanted)
	if fault := h.Fault(); fault != "" {
		return fault, true
	}
	var fetches []plan.Fetch
	if r := h.report.Load(); r != nil && time.Since(r.at) < maxReportAge {
		fetches = r.Fetches
	}
	i := slices.IndexFunc(fetches, func(f plan.Fetch) bool { return f.Folder == folder })
	if i < 0 {
		return "its files are not on this node yet", false
	}
	return describeFetch(fetches[i]), fetches[i].NoSpace
}

func describeFetch(f plan.Fetch) string {
	const megabyte = 1_000_000
	switch {
	case f.NoSpace:
		return "no room for its files: " + f.Failed
	case f.Failed != "":
		return "cannot fetch its files yet: " + f.Failed
	case f.Total < megabyte:
		return "fetching its files"
	}
	return fmt.Sprintf("fetching its files: %d of %d MB", f.Done/megabyte, f.Total/megabyte)
}

// followReports keeps h.report fresh for as long as starts ask for it.
func (h *Host) followReports(ctx context.Context) {
	for {
		select {
		case <-h.reportWanted:
		case <-ctx.Done():
			return
		}
		asking, cancel := context.WithTimeout(ctx, maxReportAge)
		r, err := h.client.WaitReport(asking, plan.Report{})
		cancel()
		if err == nil {
			h.report.Store(&timedReport{r, time.Now()})
		}
		wait.Sleep(ctx, reportInterval)
	}
}
