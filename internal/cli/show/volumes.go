package show

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// Volumes prints a table of volumes.
func Volumes(w io.Writer, all []apitype.Volume, s Style) {
	if len(all) == 0 {
		fmt.Fprintln(w, "no volumes yet: to give a child a volume, add `volumes: [data]` to it in the tree file")
		return
	}
	t := table{style: s, head: []string{"VOLUME", "NODE", "STATUS", "USED BY", "SIZE", "BACKUP", "PATH", "NOTE"}}
	hasMirrors := slices.ContainsFunc(all, func(v apitype.Volume) bool { return v.Mirror != nil })
	if hasMirrors {
		t.head = slices.Insert(t.head, 2, "STANDBY")
	}
	for _, v := range all {
		size := ""
		if v.Path != "" {
			size = textutil.Bytes(v.Bytes)
		}
		row := []cell{textCell(v.Name), textCell(v.Node), statusCell(v.Status), textCell(cmp.Or(strings.Join(v.SharedBy(), ", "), v.User, "unused")), cellOrDash(size),
			textCell(describeLatestBackup(v.Backup, s)), cellOrDash(v.Path), textCell(textutil.JoinClauses(VolumeProgress(v), describeKeptCopies(v.Mirror)))}
		if hasMirrors {
			row = slices.Insert(row, 2, cellOrDash(describeStandby(v.Mirror)))
		}
		t.addRow(row...)
	}
	t.print(w, "")
}

// VolumeProgress says how far the transfer of a volume has come, or else what is wrong with the volume.
func VolumeProgress(v apitype.Volume) string {
	t := v.Transfer
	switch {
	case v.Mirror != nil && v.Mirror.TakesOver:
		return v.Mirror.Why
	case t == nil && v.Stays == "" && v.Failure != nil:
		return textutil.JoinClauses(v.Fault, cmp.Or(v.Mirror, &apitype.VolumeMirror{}).Why, "its last move failed: "+v.Failure.Why)
	case t == nil && v.Stays != "":
		return textutil.JoinClauses(v.Fault, "stays on its drained node: "+v.Stays)
	case t == nil && v.Mirror != nil:
		return textutil.JoinClauses(v.Fault, cmp.Or(v.Mirror.Why, describeMirrorWork(v.Mirror)))
	case t == nil || v.Status == apitype.VolumeCreating:
		return v.Fault
	case v.Status == apitype.VolumeImporting || v.Status == apitype.VolumeRestoring:
		return "to " + t.To
	case t.Phase == tree.TransferChoosing:
		return "a node is being chosen"
	}
	text := "to " + t.To
	switch {
	case t.Job != "":
		text += ", copied; waits for the run of " + t.Job + " to end"
	case t.Phase == tree.TransferStopping && len(v.MovesWith()) > 0:
		text += ", copied; waits for its children to stop"
	case t.Phase == tree.TransferStopping:
		text += ", copied; waits for its child to stop"
	case v.Mirror != nil && v.Mirror.Standby != "" && t.Phase == tree.TransferFinal:
		text += ", swapping roles"
	case v.Mirror != nil && v.Mirror.Standby != "":
		text += ", which catches up first"
	case t.Phase == tree.TransferFinal:
		text += ", last pass"
	case t.Pass == 0:
		text += ", not begun yet"
	default:
		text += fmt.Sprintf(", pass %d", t.Pass)
	}
	if t.Total > 0 && t.Phase != tree.TransferStopping {
		text += ": " + textutil.Bytes(t.Done) + " of " + textutil.Bytes(t.Total)
	}
	if t.Estimate > 0 && v.User != "" {
		text += "; downtime about " + RoughDuration(t.Estimate)
	}
	return text
}

// describeMirrorWork returns the progress of a conversion or a comparison, or "".
func describeMirrorWork(m *apitype.VolumeMirror) string {
	switch {
	case m.Conversion != "":
		return "converting, " + m.Conversion
	case m.Comparing:
		return fmt.Sprintf("comparing the two copies, %d %%", m.Percent)
	}
	return ""
}

// RoughDuration formats an estimate, in tenths of a second if it is short.
func RoughDuration(d time.Duration) string {
	if d < 10*time.Second {
		return fmt.Sprintf("%.1fs", max(d.Seconds(), 0.1))
	}
	return textutil.Duration(d.Round(time.Second))
}

// describeStandby returns the text of the column STANDBY. m may be nil.
func describeStandby(m *apitype.VolumeMirror) string {
	switch {
	case m == nil:
		return ""
	case m.State == tree.MirrorConverting:
		return "none (converting)"
	case m.Standby == "":
		return "none"
	case m.State == tree.MirrorProtected:
		return m.Standby
	case m.TakesOver:
		return m.Standby + " (will take over)"
	case m.InSync:
		return m.Standby + " (cannot take over)"
	case m.State == tree.MirrorCatchingUp && m.Why == "":
		return fmt.Sprintf("%s (catching up, %d %%)", m.Standby, m.Percent)
	}
	return m.Standby + " (not in sync)"
}

// describeKeptCopies names the nodes that have kept an earlier copy, or returns "". m may be nil.
func describeKeptCopies(m *apitype.VolumeMirror) string {
	if len(m.Kept().KeptOn) == 0 {
		return ""
	}
	return "an earlier copy is kept on " + textutil.AndList(m.Kept().KeptOn)
}

// DescribeProtection says whether a volume that has a Mirror would survive the loss of its node.
func DescribeProtection(m *apitype.VolumeMirror) string {
	switch {
	case m.State == tree.MirrorProtected:
		return "protected by " + m.Standby
	case m.TakesOver:
		return m.Why
	case m.State == tree.MirrorConverting:
		return "not protected, because it is being converted"
	case m.State == tree.MirrorCatchingUp:
		return textutil.JoinClauses("not protected until "+m.Standby+" has caught up", m.Why)
	}
	return "not protected: " + m.Why
}

// printChildMirrors prints the state of the mirrored volumes of a child, and their last failover.
func printChildMirrors(w io.Writer, volumes []apitype.Volume) {
	for _, v := range volumes {
		fmt.Fprintln(w, Clean("volume "+v.Name+": "+textutil.JoinClauses(DescribeProtection(v.Mirror), describeMirrorWork(v.Mirror))))
		if from := v.Mirror.FailedOverFrom; from != "" {
			fmt.Fprintln(w, Clean(fmt.Sprintf("  it failed over from %s to %s at %s", from, v.Node, v.Since.Local().Format(dateTimeLayout))))
		}
	}
}
