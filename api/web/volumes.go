package web

import (
	"cmp"
	"context"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/textutil"
	"github.com/selfware/selfware/tree"
)

// volumeReportAge is how long a page reuses what the leader has said about volumes.
const volumeReportAge = 5 * time.Second

type volumeRow struct {
	Shape            shape
	Name, User, Node string
	NodeExists       bool
	State, Size      string
}

// addVolumesBlock lists the volumes of the workers at or below a path. A tree also gets its unused volumes.
func (p *page) addVolumesBlock(path string) {
	users := make(map[string]string)
	for user, names := range p.v.VolumesByPath() {
		for _, name := range names {
			users[name] = max(users[name], user) // the order of the map must not matter
		}
	}
	var volumes []fsm.Volume
	for _, v := range p.v.Volumes() {
		if tree.TreeName(v.Name) == path || isAtOrBelow(path, users[v.Name]) {
			volumes = append(volumes, v)
		}
	}
	rows := addTable(p, "volumes", volumes, func(v fsm.Volume) volumeRow { return p.describeVolume(v, users[v.Name]) })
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
	source, running := f.source.(runningSource)
	if !running {
		return
	}
	reports, _ := f.volumes.get(ctx, volumeReportAge, func(ctx context.Context) (map[string]volumeReport, error) {
		all := make(map[string]volumeReport)
		return all, source.EachVolume(ctx, func(name string, bytes int64, fault string) { all[name] = volumeReport{bytes, fault} })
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

func (p *page) describeVolume(v fsm.Volume, user string) volumeRow {
	home := p.v.Roster().Node(v.Home)
	row := volumeRow{Shape: shapeUp, Name: v.Name, User: user, Node: v.HomeName, State: "ready", Size: notMeasured}
	row.NodeExists = home != nil && home.State != fsm.NodeGone && !home.Succeeded
	transfer, busy := p.v.TransferOf(v.Name)
	switch {
	case busy && transfer.Kind == fsm.TransferMove:
		row.Shape, row.State = shapeStarting, "moving to "+cmp.Or(p.names.Of(transfer.To), "another node")
	case busy:
		row.Shape, row.State = shapeStarting, "importing"
	case !row.NodeExists:
		row.Shape, row.State = shapeAct, "unavailable: it is on an earlier node, which is not in this cluster"
	case home.State != fsm.NodeAlive:
		row.Shape, row.State = shapeAct, "unavailable: its node is lost"
	}
	return row
}
