package show

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/textutil"
)

// Volumes prints a table of volumes.
func Volumes(w io.Writer, all []apitype.Volume, s Style) {
	if len(all) == 0 {
		fmt.Fprintln(w, "no volumes yet: to give a child a volume, add `volumes: [data]` to it in the tree file")
		return
	}
	t := table{style: s, head: []string{"VOLUME", "NODE", "STATUS", "USED BY", "SIZE", "BACKUP", "PATH", "NOTE"}}
	for _, v := range all {
		size := ""
		if v.Path != "" {
			size = textutil.Bytes(v.Bytes)
		}
		t.addRow(textCell(v.Name), textCell(v.Node), statusCell(v.Status), textCell(cmp.Or(strings.Join(v.SharedBy(), ", "), v.User, "unused")), cellOrDash(size),
			textCell(describeLatestBackup(v.Backup, s)), cellOrDash(v.Path), textCell(VolumeProgress(v)))
	}
	t.print(w, "")
}

// VolumeProgress says how far the transfer of a volume has come, or else what is wrong with the volume.
func VolumeProgress(v apitype.Volume) string {
	t := v.Transfer
	switch {
	case t == nil && v.Stays == "" && v.Failure != nil:
		return textutil.JoinClauses(v.Fault, "its last move failed: "+v.Failure.Why)
	case t == nil && v.Stays != "":
		return textutil.JoinClauses(v.Fault, "stays on its drained node: "+v.Stays)
	case t == nil || v.Status == "creating":
		return v.Fault
	case v.Status == "importing" || v.Status == "restoring":
		return "to " + t.To
	case t.Phase == "choosing":
		return "a node is being chosen"
	}
	text := "to " + t.To
	switch {
	case t.Job != "":
		text += ", copied; waits for the run of " + t.Job + " to end"
	case t.Phase == "stopping" && len(v.MovesWith()) > 0:
		text += ", copied; waits for its children to stop"
	case t.Phase == "stopping":
		text += ", copied; waits for its child to stop"
	case t.Phase == "final":
		text += ", last pass"
	case t.Pass == 0:
		text += ", not begun yet"
	default:
		text += fmt.Sprintf(", pass %d", t.Pass)
	}
	if t.Total > 0 && t.Phase != "stopping" {
		text += ": " + textutil.Bytes(t.Done) + " of " + textutil.Bytes(t.Total)
	}
	if t.Estimate > 0 && v.User != "" {
		text += "; downtime about " + RoughDuration(t.Estimate)
	}
	return text
}

// RoughDuration formats an estimate, in tenths of a second if it is short.
func RoughDuration(d time.Duration) string {
	if d < 10*time.Second {
		return fmt.Sprintf("%.1fs", max(d.Seconds(), 0.1))
	}
	return textutil.Duration(d.Round(time.Second))
}
