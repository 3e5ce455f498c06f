package simulate

import (
	"time"

	"github.com/selfware/selfware/fsm"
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
	for _, t := range v.Transfers() {
		op, takes := fsm.VolumeCommit, lastPassTime
		switch {
		case t.Kind == fsm.TransferCreate:
			takes = createTime
		case t.Phase == fsm.TransferCopying:
			op, takes = fsm.VolumeCopied, copyTime
		case t.Phase != fsm.TransferFinal:
			continue
		}
		reachable := l.canSendTo(l.w.hostByName(t.To)) && (t.From == "" || l.canSendTo(l.w.hostByName(t.From)))
		if reachable && l.clusterTime()-t.Since >= takes {
			cmds = append(cmds, fsm.Command{Type: fsm.TypeVolume, Volume: &fsm.VolumeChange{Op: op, Transfer: t.Generation}})
		}
	}
	return cmds
}
