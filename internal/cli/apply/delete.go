package apply

import (
	"context"
	"fmt"
	"path"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/dependency"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/risk"
)

// DeleteCommand returns the command delete.
func DeleteCommand() *command.Command {
	return &command.Command{
		Name: "delete", Usage: "stop all children of a tree and remove the tree", ArgsUsage: "TREE...",
		Group: command.ManagePrograms, FlagInsteadOfArgs: "file",
		Description: "   Several trees are deleted together. If one of them is refused, none is deleted.\n" +
			"   The names of a named pool are deleted with their tree, so a script then needs --yes.\n" +
			"   A worker waits for up to 30 s until the workers that depend on it have exited. That time is added to --timeout.\n" +
			"   A tree's volumes, backups and secrets stay, unless you add --purge. That flag lists them, asks, waits until the\n" +
			"   tree has stopped, and removes them. It also works for a tree that is already deleted. It never touches a backup\n" +
			"   repository. Without a terminal, it changes nothing unless you add --yes.",
		Examples: []command.Example{
			{Args: "delete shop --wait", Purpose: "Remove the tree shop, and wait until its programs have stopped"},
			{Args: "delete shop --purge", Purpose: "Also delete its volumes, its backups on nodes and its secrets"},
		},
		Flags: []cli.Flag{
			treefile.FileFlag("delete the tree that is defined in"), flags.Wait("wait until all children have stopped"), flags.Timeout(), flags.IfMatch(), flags.Yes(),
			&cli.BoolFlag{Name: "purge", DisableDefaultText: true, Usage: "also delete the tree's volumes, its backups on nodes and its secrets; implies --wait"},
		},
		Action: connect.WithClient(deleteTrees),
	}
}

func deleteTrees(c *cli.Context, cl *client.Client) error {
	if c.IsSet("timeout") && !c.Bool("wait") && !c.Bool("purge") {
		return exit.Usagef("flag --timeout has no effect without --wait")
	}
	names := c.Args().Slice()
	if c.IsSet("file") {
		inFiles, _, err := treefile.ReadAll(c)
		if err != nil {
			return err
		}
		names = append(names, inFiles...)
	}
	if err := checkIfMatchHasOneTree(c, names); err != nil {
		return err
	}
	if err := checkAreTreeNames(c.Context, cl, names); err != nil {
		return err
	}
	if c.Bool("purge") {
		return purgeTrees(c, cl, names)
	}
	user := console.NewConsent(c, "Continue?")
	if err := confirmDelete(c, cl, user, names); err != nil {
		return err
	}
	if !c.Bool("wait") {
		return submitDeleteAndPrint(c, cl, user, names)
	}
	exits, err := await.NewExitCheckForDelete(c.Context, cl, names)
	if err != nil {
		return err
	}
	if err := submitDeleteAndPrint(c, cl, user, names); err != nil {
		return err
	}
	if err := waitUntilTreesDeleted(c, cl, names); err != nil {
		return err
	}
	return exits.ConfirmExits(c.Context, "the delete")
}

func submitDeleteAndPrint(c *cli.Context, cl *client.Client, user *console.Consent, names []string) error {
	done, err := submitDelete(c, cl, user, names)
	if err == nil {
		fmt.Fprintln(c.App.Writer, done.Message)
	}
	return err
}

func submitDelete(c *cli.Context, cl *client.Client, user *console.Consent, names []string) (apitype.Done, error) {
	return user.Send(cl, func(cl *client.Client) (apitype.Done, error) {
		if len(names) > 1 {
			return noteNoneChanged(cl.DeleteAll(c.Context, names))
		}
		return cl.If(c.String("if-match")).Delete(c.Context, names[0])
	})
}

// waitUntilTreesDeleted waits until the trees are gone, for at most --timeout. If a worker waits for its clients, that time
// is added.
func waitUntilTreesDeleted(c *cli.Context, cl *client.Client, names []string) error {
	began, timeout := time.Now(), c.Duration("timeout")
	if await.HasWaitForClients(c.Context, cl, names) {
		timeout = max(timeout, timeout+dependency.MaxStopWait) // the sum may overflow
	}
	ctx, cancel := context.WithTimeout(c.Context, timeout-time.Since(began))
	defer cancel()
	for _, name := range names {
		if err := waitUntilTreeDeleted(ctx, c, cl, name, timeout); err != nil {
			return signals.ExplainInterrupt(c, err, "tree "+name+" is still being deleted", "`selfware-node status` shows what is left")
		}
	}
	return nil
}

// checkAreTreeNames refuses the path of a child, and says what to use instead.
func checkAreTreeNames(ctx context.Context, cl *client.Client, names []string) error {
	for _, name := range names {
		treeName, child, _ := strings.Cut(name, "/")
		if treeName != "" && child != "" {
			return fmt.Errorf("cannot delete %s: delete takes a whole tree, not a child\n`%s` stops the child, and `%s` restarts it\n%s",
				show.Clean(name), show.Clean(cmdline.Format("stop", name)), show.Clean(cmdline.Format("restart", name)), adviseRemoval(ctx, cl, name))
		}
	}
	return nil
}

// adviseRemoval says how to remove a child from its tree.
func adviseRemoval(ctx context.Context, cl *client.Client, child string) string {
	ctx, cancel := context.WithTimeout(ctx, connect.PreviewTimeout)
	defer cancel()
	pool, name := path.Dir(path.Clean(child)), path.Base(child)
	if _, err := cl.Instances(ctx, pool); err == nil {
		return "to remove the instance, run `" + show.Clean(cmdline.Format("instances remove", pool, name)) + "`"
	}
	return "to remove the child, take it out of the tree file and apply the file"
}

// listDeletedNames returns the risks of deleting a tree, so that they can be part of the command's own question.
func listDeletedNames(t apitype.TreeStatus) risk.List {
	counts := make(map[string]int)
	for _, ch := range t.Children {
		if ch.Named {
			counts[path.Dir(ch.Path)]++
		}
	}
	return risk.ListDeletedNames(t.Name, counts)
}

// confirmDelete tells a person what will stop, and asks for confirmation. A script needs --yes only if names would be lost.
func confirmDelete(c *cli.Context, cl *client.Client, user *console.Consent, names []string) error {
	if c.Bool("yes") {
		return nil
	}
	isScript, running := !console.ShouldPrompt(c), 0
	var risks risk.List
	for _, name := range names {
		t, err := cl.Tree(c.Context, name)
		if isScript && connect.IsNotFound(err) {
			return nil // the delete is refused as a whole, and says why
		}
		if err != nil {
			return err
		}
		risks = append(risks, listDeletedNames(t)...)
		for _, ch := range t.Children {
			if await.IsRunningWorker(ch) {
				running++
			}
		}
	}
	if isScript {
		return user.Ask(risks)
	}
	user.Accept(risks)
	question := fmt.Sprintf("This deletes %s and stops %s. Continue?", strings.Join(names, ", "), textutil.Count(running, "running child", "running children"))
	return console.Confirm(c, strings.Join(append(formatRisks(risks), question), "\n"))
}

// waitUntilTreeDeleted waits until a tree that is being deleted is gone. timeout is the limit that ctx has.
func waitUntilTreeDeleted(ctx context.Context, c *cli.Context, cl *client.Client, name string, timeout time.Duration) error {
	waiting := progress.Begin(ctx, "tree "+name+" to stop")
	defer waiting.End()
	for {
		t, err := cl.Tree(ctx, name)
		if connect.IsNotFound(err) {
			fmt.Fprintf(c.App.Writer, "tree %s is gone\n", name)
			return nil
		}
		if err != nil && ctx.Err() == nil {
			return err
		}
		left := 0
		for _, ch := range t.Children {
			left += min(ch.PID, 1)
		}
		waiting.For(fmt.Sprintf("tree %s to stop (processes left: %d)", name, left))
		if !wait.Sleep(ctx, 200*time.Millisecond) {
			return fmt.Errorf("timed out after %v waiting for tree %s to stop:%s", timeout, name, show.Unsettled(t))
		}
	}
}
