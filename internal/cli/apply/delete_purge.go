package apply

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/internal/cli/volumes"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/tree"
)

// treeData is a volume, a backup on a node or a secret. Each stays when its tree is deleted, and no other tree can use it.
type treeData struct {
	kind, name string
	detail     string
	volume     string // of a backup
	remove     func(ctx context.Context, name string) (apitype.Done, error)
}

// covers reports whether a confirmation for d also holds for other. A volume may get a new backup until its tree has stopped.
func (d treeData) covers(other treeData) bool {
	return d.kind == other.kind && d.name == other.name || d.kind == "volume" && d.name == other.volume
}

// purgeTrees is delete --purge. It keeps no record of its progress: a repeated command finds what is left.
func purgeTrees(c *cli.Context, cl *client.Client, names []string) error {
	var existing []string
	var notFound error
	var risks risk.List
	for _, name := range names {
		switch t, err := cl.Tree(c.Context, name); {
		case err == nil:
			existing = append(existing, name)
			risks = append(risks, listDeletedNames(t)...)
		case connect.IsNotFound(err) && !c.IsSet("if-match"):
			notFound = err
		default:
			return err
		}
	}
	listed, err := listTreeData(c.Context, cl, names)
	if err != nil {
		return err
	}
	if len(existing)+len(listed) == 0 {
		return notFound
	}
	listOutput := c.App.ErrWriter // with the question, even if the output is redirected
	if c.Bool("yes") {
		listOutput = c.App.Writer
	}
	printPurgeList(listOutput, names, existing, listed)
	for _, r := range risks {
		fmt.Fprintln(listOutput, console.FormatRisk(r))
	}
	volumes.WarnOfLostHomes(c, cl, listVolumeNames(listed)...)
	if err := console.Confirm(c, "Continue?"); err != nil {
		return err
	}
	exits, err := await.NewExitCheckForDelete(c.Context, cl, names)
	if err != nil {
		return err
	}
	user := console.NewConsent(c, "Continue?")
	user.Accept(risks)
	if err := deleteUnlessGone(c, cl, user, existing); err != nil {
		return err
	}
	err = waitUntilTreesDeleted(c, cl, existing)
	if err == nil {
		err = removeTreeData(c, cl, names, listed)
	}
	if err != nil {
		const state, advice = "not all data has been removed", "run the command again to continue"
		return signals.ExplainInterrupt(c, fmt.Errorf("%w\n%s; %s", connect.ExplainError(c, err), state, advice), state, advice)
	}
	return exits.ConfirmExits(c.Context, "the delete") // last, or the data on a dead machine could never be given up
}

func listVolumeNames(data []treeData) (names []string) {
	for _, d := range data {
		if d.kind == "volume" {
			names = append(names, d.name)
		}
	}
	return names
}

// deleteUnlessGone deletes trees. An earlier delete of any of them may end at any moment, as while the user reads the list.
func deleteUnlessGone(c *cli.Context, cl *client.Client, user *console.Consent, names []string) error {
	for len(names) > 0 {
		_, err := submitDelete(c, cl, user, names)
		if err == nil || c.IsSet("if-match") {
			return err
		}
		left := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
			_, err := cl.Tree(c.Context, name)
			return connect.IsNotFound(err)
		})
		if len(left) == len(names) {
			return err
		}
		names = left
	}
	return nil
}

// listTreeData returns the data of some trees, in the order of its removal. It asks no repository.
func listTreeData(ctx context.Context, cl *client.Client, trees []string) (all []treeData, err error) {
	volumes, err := cl.Volumes(ctx)
	if err != nil {
		return nil, err
	}
	for _, v := range volumes {
		place := "on " + v.Node
		if v.Mirror != nil && v.Mirror.Standby != "" {
			place += ", mirrored on " + v.Mirror.Standby
		}
		if v.Bytes > 0 {
			place += ", " + textutil.Bytes(v.Bytes)
		}
		detail := textutil.JoinClauses(place, v.Fault)
		if v.Status == apitype.VolumeUnavailable {
			detail += "; unless " + v.Node + " is back by then, it keeps its copy until you delete it"
		}
		all = append(all, treeData{kind: "volume", name: v.Name, detail: detail, remove: cl.RemoveVolume})
	}
	const copiesOnly = true
	backups, err := cl.Backups(ctx, "", copiesOnly)
	if err != nil {
		return nil, err
	}
	for _, b := range backups.Backups {
		all = append(all, treeData{kind: "backup", name: b.Name, detail: textutil.JoinClauses("on "+b.Node, b.Fault), volume: b.Volume, remove: cl.RemoveBackup})
	}
	secrets, err := cl.Secrets(ctx)
	if err != nil {
		return nil, err
	}
	for _, s := range secrets {
		secret := treeData{kind: "secret", name: s.Name, remove: cl.RemoveSecret}
		if len(s.Users) > 0 {
			secret.detail = "used by " + console.ShortList(s.Users)
		}
		all = append(all, secret)
	}
	return slices.DeleteFunc(all, func(d treeData) bool { return !slices.Contains(trees, tree.TreeName(d.name)) }), nil
}

func printPurgeList(w io.Writer, names, existing []string, data []treeData) {
	for _, name := range names {
		if !slices.Contains(existing, name) {
			fmt.Fprintf(w, "The tree %q does not exist, or is already deleted.\n", name)
		}
	}
	fmt.Fprintln(w, "This permanently deletes:")
	for _, name := range existing {
		fmt.Fprintf(w, "  tree   %s (all its children stop)\n", show.Clean(name))
	}
	for _, d := range data {
		fmt.Fprintln(w, show.Clean(strings.TrimSuffix(fmt.Sprintf("  %s %s (%s)", d.kind, d.name, d.detail), " ()")))
	}
	if len(data) > 0 {
		fmt.Fprintln(w, "Backups in a repository stay. They cannot be read without its password, so keep a copy of that outside the cluster.")
	}
}

// removeTreeData removes the data of deleted trees, as far as the user has confirmed it.
func removeTreeData(c *cli.Context, cl *client.Client, trees []string, confirmed []treeData) error {
	current, err := listTreeData(c.Context, cl, trees)
	if err != nil {
		return err
	}
	for _, d := range current {
		var done apitype.Done
		err := errors.New("it was created after the list was shown")
		if slices.ContainsFunc(confirmed, func(listed treeData) bool { return listed.covers(d) }) {
			done, err = d.removeUnlessTreeExists(c.Context, cl)
		}
		if err != nil {
			return fmt.Errorf("cannot remove the %s %s: %w", d.kind, d.name, connect.ExplainError(c, err))
		}
		line := d.kind + " " + d.name + " is removed"
		if done.KeptBy != "" {
			line += "; " + textutil.KeepsCopy(done.KeptBy)
		}
		fmt.Fprintln(c.App.Writer, show.Clean(line))
	}
	return nil
}

func (d treeData) removeUnlessTreeExists(ctx context.Context, cl *client.Client) (apitype.Done, error) {
	_, err := cl.Tree(ctx, tree.TreeName(d.name))
	if connect.IsNotFound(err) {
		return d.remove(ctx, d.name)
	}
	return apitype.Done{}, cmp.Or(err, errors.New("its tree has been applied again"))
}
