package simulate

import (
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/storage/mirror/status"
	"github.com/selfware/selfware/tree"
)

// The times that a node takes for a transfer of volumes. They suit a volume of about 200 MB.
const (
	createTime   = 50 * time.Millisecond
	copyTime     = 3 * time.Second // while the worker runs
	lastPassTime = 500 * time.Millisecond
)

// dueTransferCommands returns the commands that end the phases in which a node creates or copies volumes. A phase does
// not end while the leader cannot reach a node of the transfer.
func (l *leadership) dueTransferCommands(v fsm.View) (cmds []fsm.Command) {
	cmds = status.PredictChanges(v, func(id string) bool { return l.canSendTo(l.w.hostByName(id)) })
	for _, t := range v.Transfers() {
		op, takes := fsm.VolumeCommit, lastPassTime
		switch {
		case status.WaitsForMirrors(v, t):
			continue
		case t.Kind == fsm.TransferCreate:
			takes = createTime
		case t.Phase == tree.TransferCopying:
			op, takes = fsm.VolumeCopied, copyTime
		case t.Phase != tree.TransferFinal:
			continue
		}
		reachable := l.canSendTo(l.w.hostByName(t.To)) && (t.From == "" || l.canSendTo(l.w.hostByName(t.From)))
		if reachable && l.clusterTime()-t.Since >= takes {
			cmds = append(cmds, fsm.Command{Type: fsm.TypeVolume, Volume: &fsm.VolumeChange{Op: op, Transfer: t.Generation}})
		}
	}
	return cmds
}

// registerMirrorHosts returns the commands that let all nodes keep mirrors, if a tree has one.
func (w *world) registerMirrorHosts() (cmds []fsm.Command) {
	if !slices.ContainsFunc(w.cfg.Trees, func(t tree.Spec) bool { return hasMirror(t.Children) }) {
		return nil
	}
	for _, h := range w.hosts {
		cmds = append(cmds, fsm.Command{Type: fsm.TypeMirror, Mirror: &record.Change{Op: record.Register, Host: &record.Host{Node: h.id, Key: "any"}}})
	}
	return cmds
}

func hasMirror(children []tree.ChildSpec) bool {
	return slices.ContainsFunc(children, func(c tree.ChildSpec) bool { return c.Program != nil && c.Program.Mirror > 0 || hasMirror(c.Children) })
}
