package volume

import (
	"archive/tar"
	"cmp"
	"context"
	"io"
	"os"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/plan"
)

// This file exports a volume that may be in use.
//
// Early passes copy the settled files to a spool, where a backup would hash and send them. Then the export takes the snapshot of
// a backup (snapshot.go), with the same pause. That lists the volume, and copies each file that is not settled any more, or not
// yet. So each file in the list has a copy from that instant, and the archive is written from these copies.

// maxYoungBlocks is how many blocks of newly written files an export leaves to its pause, and does not wait for.
const maxYoungBlocks = 64

// snapshotExport is an export of a volume that may be in use.
type snapshotExport struct {
	m        *Manager
	volume   plan.Volume
	transfer plan.Transfer
	spool    *spool
	// spooled has the copies in the spool, by the path of their entry.
	spooled map[string]spooledFile
}

// exportSnapshot writes an archive of a volume as it is at one instant.
func (m *Manager) exportSnapshot(ctx context.Context, v plan.Volume, maxPause time.Duration, out io.Writer) error {
	if err := m.cfg.Place.waitMounted(ctx, v.Name, v.Generation); err != nil {
		return err
	}
	if err := (&spaceGuard{free: m.cfg.Free}).take(DiskUsage(ctx, Path(m.cfg.Place.Store, v.Name))); err != nil {
		return err
	}
	dir, err := m.makeScratchFolder()
	if err != nil {
		return err
	}
	defer func() { _ = m.discardCopy(dir) }() // the next start of the store deletes what is left
	x := &snapshotExport{
		m: m, volume: v, transfer: plan.Transfer{Kind: plan.Backup, Volumes: []plan.Volume{v}, MaxPause: maxPause},
		spooled: make(map[string]spooledFile),
	}
	if x.spool, err = m.newSpool(ctx, dir); err != nil {
		return err
	}
	defer x.spool.close()
	early, err := x.makeEarlyPasses(ctx)
	if err != nil {
		return err
	}
	for _, file := range early.settled {
		x.spooled[file.entry.Path] = file.spooled
	}
	s, err := m.captureWithRetries(ctx, x.transfer, map[string]*scanResult{v.Name: early}, x.spoolFromDevice)
	if err != nil {
		return err
	}
	s.closeDevices() // a slow reader must not keep the snapshot of a mirror
	defer s.remove()
	_, err = m.waitInstalled(ctx, v.Name, v.Generation) // the volume may have been replaced meanwhile
	if err := cmp.Or(err, x.spool.flush()); err != nil {
		return err
	}
	return x.writeArchive(ctx, s.volumes[v.Name], out)
}

// makeEarlyPasses copies settled files until few are left, and returns the last scan.
func (x *snapshotExport) makeEarlyPasses(ctx context.Context) (*scanResult, error) {
	m, data, result := x.m, Path(x.m.cfg.Place.Store, x.volume.Name), new(scanResult)
	for pass := 1; ; pass++ {
		// Files that are not settled are hashed as for a backup. That brings them into the page cache, and checkPauseFits
		// predicts the pause from the time that it takes.
		s := &scanner{live: true, settleTime: m.settleTime, inBackground: m.cfg.InBackground, earlier: result.settled}
		if canSettleFiles(data) {
			s.settled, s.copySettled = make(map[inode]settledFile, len(s.earlier)), x.spool.add
		}
		if pass == 1 {
			s.trial = m.beginPauseTrial(ctx, x.volume, x.transfer)
		}
		start := time.Now()
		manifest, err := s.scan(ctx, data)
		if err != nil {
			return nil, cmp.Or(s.trial.err(), err)
		}
		result = &scanResult{manifest: manifest, settled: s.settled, took: time.Since(start), unsettledBytes: s.unsettledBytes}
		switch {
		case pass == 1 && s.youngBlocks > maxYoungBlocks:
			wait.Sleep(ctx, m.settleTime-result.took) // the next scan reports the end of ctx
		case pass == maxEarlyPasses || result.took < quickPass || !s.hasNewSettled:
			return result, nil
		}
	}
}

// spoolFromDevice is the captureFunc for the snapshot of a mirror.
func (x *snapshotExport) spoolFromDevice(f *os.File, e folder.Entry) (err error) {
	x.spooled[e.Path], err = x.spool.add(f, e)
	return err
}

// writeArchive writes the entries of a snapshot as pack would.
func (x *snapshotExport) writeArchive(ctx context.Context, snapshot *scanResult, out io.Writer) error {
	p := newPacker(ctx, out, snapshot.header.ownerRecord)
	for _, e := range snapshot.manifest.Entries {
		if e.Kind == folder.HardLink {
			e = describeHardLink(e, *findEntry(snapshot.manifest, e.Target))
		}
		h := p.headerOf(e, time.Unix(0, e.ModTime))
		var err error
		if e.Kind == folder.File {
			err = x.writeCopy(p, h, snapshot.captured[e.Path])
		} else {
			err = p.out.WriteHeader(h)
		}
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return exportError(e.Path, err)
		}
	}
	return p.out.Close()
}

// describeHardLink gives a link the attributes of its target, as in an archive. A link to a device becomes a device, because an
// import leaves out devices.
func describeHardLink(link, target folder.Entry) folder.Entry {
	if target.Kind.IsDevice() {
		target.Path = link.Path
		return target
	}
	link.Mode, link.UID, link.GID, link.ModTime = target.Mode, target.UID, target.GID, target.ModTime
	return link
}

// writeCopy writes a file from its copy in the snapshot, whose path is captured. If that is "", it uses the copy in the spool.
func (x *snapshotExport) writeCopy(p *packer, h *tar.Header, captured string) error {
	spooled := x.spooled[h.Name]
	if captured == "" && spooled.number == 0 {
		return p.writeContent(h, io.NewSectionReader(x.spool.shared, spooled.offset, h.Size))
	}
	f, err := os.Open(cmp.Or(captured, x.spool.pathOf(spooled)))
	if err != nil {
		return err
	}
	defer f.Close()
	return p.writeFile(h, f)
}
