package show

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
)

// RestorePreview says what the restore of a backup will do, and what will be lost. others are the backups of the same name.
func RestorePreview(w io.Writer, b apitype.Backup, p apitype.RestorePreview, others []apitype.Backup, volumes []apitype.Volume, s Style) {
	names := append([]string{b.Volume}, b.With...)
	if slices.Equal(p.Sources, p.Volumes) { // the other instances of a named pool are left alone
		names = slices.DeleteFunc(names, func(name string) bool { return name != b.Volume && !slices.Contains(p.Volumes, name) })
	}
	where := "in the repository"
	if b.Node != "" {
		where = "on " + b.Node
	}
	lines := []string{fmt.Sprintf("The backup %s %s has %s as of %s (%s).", b.Name, where, textutil.AndList(names), formatInstant(b.At), textutil.Bytes(b.Bytes))}
	volumes = slices.DeleteFunc(slices.Clone(volumes), func(v apitype.Volume) bool { return !slices.Contains(p.Volumes, v.Name) })
	isInPlace := slices.Equal(p.Sources, p.Volumes)
	switch {
	case !isInPlace:
		lines = append(lines, describeRestoreTargets(names, p, volumes)...)
	case len(volumes) == 0:
	case b.Other.Later:
		lines = append(lines, "It belongs to a volume of another cluster, which may be a rehearsal, so all of the present data will be lost.")
	case b.Earlier:
		lines = append(lines, "It belongs to an earlier volume with that name, so all of the present data will be lost.")
	default:
		lines = append(lines, "The changes of the last "+s.formatAge(b.At)+" will be lost.")
	}
	if len(volumes) > 0 {
		lines = append(lines, describeEffectsOfRestore(p.Node, volumes)...)
	}
	if p.UsesUp {
		lines = append(lines, "Until all nodes are upgraded, a restore uses up its backup. "+usedUpWarning)
	} else if b.Node != "" {
		lines = append(lines, "If there is room, the backup is kept for at least a day, so you can restore it again.")
	}
	if isInPlace {
		lines = append(lines, suggestOtherBackups(b, others)...)
		lines = append(lines, warnOfFailovers(volumes)...)
	}
	printCleanLines(w, lines...)
}

// warnOfFailovers returns a line for each volume that has survived the loss of its previous home.
func warnOfFailovers(volumes []apitype.Volume) (lines []string) {
	const format = "Warning: %s has failed over from %s to %s, and is healthy. The loss of %[2]s is no reason to restore it."
	for _, v := range volumes {
		if v.Status == apitype.VolumeReady && v.Mirror != nil && v.Mirror.FailedOverFrom != "" {
			lines = append(lines, fmt.Sprintf(format, v.Name, v.Mirror.FailedOverFrom, v.Node))
		}
	}
	return lines
}

const usedUpWarning = "If a release has damaged the data, roll it back first."

func printCleanLines(w io.Writer, lines ...string) {
	for _, line := range lines {
		fmt.Fprintln(w, Clean(line))
	}
}

// describeRestoreTargets says where each volume of a backup goes.
func describeRestoreTargets(names []string, p apitype.RestorePreview, existing []apitype.Volume) (lines []string) {
	for _, name := range names {
		switch i := slices.Index(p.Sources, name); {
		case i < 0:
			lines = append(lines, name+" is left out.")
		case slices.ContainsFunc(existing, func(v apitype.Volume) bool { return v.Name == p.Volumes[i] }):
			lines = append(lines, "The backup of "+name+" will replace all data in "+p.Volumes[i]+".")
		default:
			lines = append(lines, "The backup of "+name+" will become the new volume "+p.Volumes[i]+" on "+p.Node+".")
		}
	}
	return lines
}

// suggestOtherBackups names the backups that the operator may want instead of b.
func suggestOtherBackups(b apitype.Backup, others []apitype.Backup) (lines []string) {
	for _, other := range others {
		const format = "The backup of %s is kept from an earlier restore. To restore that instead, run `%s`."
		line := fmt.Sprintf(format, formatInstant(other.At), cmdline.FormatRestore(other.Name))
		if !other.KeptUntil.IsZero() && other.Fault == "" && other.At.Before(b.At) && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	if !b.Earlier && slices.ContainsFunc(others, func(other apitype.Backup) bool { return other.Earlier && !other.Other.Later }) {
		lines = append(lines, "An earlier volume with that name has backups too. `"+cmdline.Format("volumes backups", b.Volume)+"` lists them.")
	}
	return lines
}

// RestoreCandidates returns lines that describe some backups, each with the command that restores it. into may be "".
func RestoreCandidates(backups []apitype.Backup, into string) (lines []string) {
	var flags []string
	if into != "" {
		flags = []string{"--into=" + into}
	}
	for _, b := range backups {
		details := textutil.JoinClauses(describeVolumeOf(b), b.Fault)
		lines = append(lines, Clean(fmt.Sprintf("  %s from %s, %s:", textutil.Bytes(b.Bytes), formatInstant(b.At), details)),
			"    "+Clean(cmdline.FormatRestore(b.Name, flags...)))
	}
	return lines
}

// describeEffectsOfRestore says what happens to the present data and to the users of volumes. node is "" if it is not known.
func describeEffectsOfRestore(node string, volumes []apitype.Volume) (lines []string) {
	home := volumes[0].Node
	if volumes[0].Status == apitype.VolumeUnavailable {
		lines = append(lines, "If "+home+" returns, it keeps the present data until you delete it.")
	} else if volumes[0].Mirror != nil {
		lines = append(lines, home+" keeps the present data for a day, below mirrors/ in its store.")
	} else {
		lines = append(lines, home+" keeps the present data for a day, below retired/ in its store. `selfware-node status` will name the folder.")
	}
	var users []string
	for _, v := range volumes {
		if len(v.SharedBy()) > 0 {
			users = append(users, v.SharedBy()...)
		} else if v.User != "" {
			users = append(users, v.User)
		}
	}
	slices.Sort(users)
	users = slices.Compact(users)
	if len(users) == 0 {
		return append(lines, "No child uses "+volumes[0].Name+". To give the data to another volume, name that with --into.")
	}
	return append(lines, strings.TrimSuffix(textutil.AndList(users)+" will be restarted on "+node, " on ")+".")
}

// NoRoomForBackup explains the choice after a restore that has failed with MayUseUp.
func NoRoomForBackup(w io.Writer, b apitype.Backup, failed apitype.VolumeRestore) {
	printCleanLines(w,
		"There is no room for both the backup and the restored data ("+failed.Failure+").",
		"The backup itself can become the volume. It is then used up, and cannot be restored a second time.",
		usedUpWarning+" To save the backup elsewhere, run `"+cmdline.Format("volumes export", b.Name, "backup.tar")+"`.")
}

// Restored prints the result of a restore that is done, and what the operator may still have to do.
func Restored(w io.Writer, r apitype.VolumeRestore) {
	RestoredBriefly(w, r)
	var lines []string
	if r.GoBack != "" {
		lines = append(lines, "To go back to the last backup before this restore, run `"+r.GoBack+"`.",
			"That backup stays for a day on its node. If it is in a repository, it stays there for at least a week.")
	}
	lines = append(lines, "A database in the backup has the schema and the passwords of "+formatInstant(r.At)+", whatever the secrets say now.")
	switch {
	case r.IsOfInstance: // its start has run its migrations
	case len(r.Migrations) == 0:
		lines = append(lines, "If the schema has changed since, run the migration again: `selfware-node restart CHILD` for the child that migrates at its start.")
	default:
		lines = append(lines, "If the schema has changed since, run the migration again. These commands repeat what ran at the tree's start:")
	}
	for _, command := range r.Migrations {
		lines = append(lines, "  "+command)
	}
	printCleanLines(w, lines...)
}

// RestoredBriefly prints which volumes a restore has replaced, and which of their users stay stopped.
func RestoredBriefly(w io.Writer, r apitype.VolumeRestore) {
	printCleanLines(w, "Restored "+textutil.AndList(r.Volumes)+" on "+r.Node+".")
	for _, path := range r.Down {
		printCleanLines(w, path+" was not running, and stays stopped; `"+cmdline.Format("start", path)+"` starts it.")
	}
}

// LostNodePreview says what the restore of the latest backups of a lost node's volumes would do.
func LostNodePreview(w io.Writer, node string, backups []apitype.Backup, s Style) {
	printCleanLines(w, "This restores "+textutil.Count(len(backups), "backup", "backups")+" on other nodes:")
	for _, b := range backups {
		printCleanLines(w, fmt.Sprintf("  %s (%s); the changes of the last %s will be lost", b.Name, textutil.Bytes(b.Bytes), s.formatAge(b.At)))
	}
	printCleanLines(w, "If "+node+" returns, it keeps the present data until you delete it.",
		"Its programs may still be serving, so make sure that "+node+" is powered off.")
}
