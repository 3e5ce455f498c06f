package web

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/storage/mirror/status"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// volumeReportAge is how long a page reuses what the leader has said about volumes.
const volumeReportAge = 5 * time.Second

type volumeRow struct {
	Shape       shape
	Name, Node  string
	Users       string // paths, separated by spaces, because a row must be comparable
	NodeExists  bool
	State, Size string
	Backup      string
}

// addVolumesBlock lists the volumes of the workers at or below a path. A tree also gets its unused volumes.
func (p *page) addVolumesBlock(path string) {
	isBelowPath := func(user string) bool { return paths.Selects(path, user) }
	var volumes []volumestatus.Status
	for _, v := range volumestatus.Describe(p.v) {
		if v.Exists() && (tree.TreeName(v.Name) == path || slices.ContainsFunc(v.Users, isBelowPath)) {
			volumes = append(volumes, v)
		}
	}
	rows := addTable(p, "volumes", volumes, p.describeVolume)
	if len(rows) > 0 && !p.moment.isStale() { // only the leader has the reports
		p.afterView = append(p.afterView, func(ctx context.Context, f *frame) { f.addVolumeReports(ctx, rows) })
	}
}

type volumeReport struct {
	bytes int64
	fault string
}

// addVolumeReports adds sizes and faults to the rows. If the leader does not answer, the sizes stay unknown.
func (f *frame) addVolumeReports(ctx context.Context, rows []volumeRow) {
	reports, _ := f.volumes.get(ctx, volumeReportAge, func(ctx context.Context) (map[string]volumeReport, error) {
		all := make(map[string]volumeReport)
		return all, f.source.EachVolume(ctx, func(name string, bytes int64, fault string) { all[name] = volumeReport{bytes, fault} })
	})
	for i, row := range rows {
		report := reports[row.Name]
		if report.bytes > 0 {
			rows[i].Size = textutil.Bytes(report.bytes)
		}
		if report.fault != "" && row.Shape == shapeUp {
			rows[i].Shape, rows[i].State = shapeAct, report.fault
		}
	}
}

func (p *page) describeVolume(v volumestatus.Status) volumeRow {
	row := volumeRow{Shape: shapeUp, Name: v.Name, Node: v.HomeName, State: "ready", Size: notMeasured}
	row.Users, row.Backup = v.MainUser(), p.describeBackup(v.Volume)
	if v.Group.IsShared(v.Name) {
		row.Users = strings.Join(volumestatus.ChildrenOf(p.v, v.Users), " ")
	}
	row.NodeExists = v.Availability != volumestatus.HomeGone
	switch mirror := status.Describe(p.v, v.Volume); {
	case v.Transfer != nil && v.Transfer.Kind == fsm.TransferMove:
		row.Shape, row.State = shapeStarting, "moving to "+cmp.Or(p.names.Of(v.Transfer.To), "another node")
	case v.Transfer != nil && v.Transfer.Kind == fsm.TransferRestore:
		row.Shape, row.State = shapeStarting, "being restored on "+p.names.Of(v.Transfer.To)
	case v.Transfer != nil:
		row.Shape, row.State = shapeStarting, "importing"
	case mirror.TakesOver:
		row.Shape, row.State = shapeStarting, "failing over: "+mirror.Why
	case v.Availability == volumestatus.HomeGone:
		row.Shape, row.State = shapeAct, "unavailable: it is on an earlier node, which is not in this cluster"
	case v.Availability == volumestatus.HomeLost:
		row.Shape, row.State = shapeAct, "unavailable: its node is lost"
	default:
		row.addMirror(mirror)
	}
	return row
}

func (p *page) describeBackup(volume fsm.Volume) string {
	if c, exists := p.v.BackupOf(volume); exists {
		return view.Span(p.wallTime(p.moment.Now).Sub(c.At.Time())) + " old, on " + c.NodeName
	}
	if _, hasSchedule := p.v.BackupSetOf(volume.Name); hasSchedule {
		return "none yet"
	}
	return "none"
}

// addMirror makes the row of a ready volume say whether its mirror protects it.
func (row *volumeRow) addMirror(m status.Mirror) {
	switch m.State {
	case tree.MirrorProtected:
		row.State = "protected by " + m.Standby
	case tree.MirrorCatchingUp:
		row.Shape, row.State = shapeStarting, "unprotected: "+m.Standby+" is catching up"
	case tree.MirrorConverting:
		row.Shape, row.State = shapeStarting, "converting"
	case tree.MirrorUnprotected:
		row.Shape, row.State = shapeWatch, "unprotected: "+m.Why
	}
}
