package admin

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/fileio"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/decide/unseal"
	"github.com/selfware/selfware/tree"
)

// RaftCommand returns the command raft.
func RaftCommand() *command.Command {
	return &command.Command{
		Name: "raft", Usage: "back up and restore the cluster state, list the voters, or change the leader",
		Group: command.BackUp,
		Subcommands: []*command.Command{
			{
				Name: "peers", Usage: "list the nodes that store the cluster state, and show which of them vote",
				IsReadOnly: true,
				Examples:   []command.Example{{Args: "raft peers", Purpose: "See which nodes vote, and which node is the leader"}},
				Flags:      []cli.Flag{flags.JSON(), flags.Stale()},
				Action:     connect.WithClient(showPeers),
			},
			{
				Name: "transfer", Usage: "make another voter the leader", ArgsUsage: "[NODE]",
				Examples: []command.Example{{Args: "raft transfer n2", Purpose: "Make n2 the leader"}},
				Action: connect.WithClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
					return cl.Transfer(ctx, c.Args().First())
				}),
			},
			{
				Name: "snapshot", Usage: "back up and restore the cluster state",
				Subcommands: []*command.Command{
					{
						Name: "save", Usage: "save a backup of the cluster state to a file", ArgsUsage: "FILE",
						IsReadOnly: true,
						Description: "   The backup contains the trees and the encrypted secrets, but never volumes or logs. With --with-files it\n" +
							"   also contains the files and images of all revisions that the cluster keeps. To restore the secrets in a new cluster,\n" +
							"   you need a code that `recovery-code` created before the backup. FILE may be - for standard output.",
						Examples: []command.Example{
							{Args: "raft snapshot save backup.snap", Purpose: "Back up the cluster state"},
							{Args: "raft snapshot save backup.snap --with-files", Purpose: "Also back up the files of the trees, so that a restore needs no sources"},
						},
						Flags:  []cli.Flag{&cli.BoolFlag{Name: "with-files", Usage: "include the files that were uploaded for the trees", DisableDefaultText: true}},
						Action: connect.WithClient(saveSnapshot),
					},
					{
						Name: "restore", Usage: "restore the cluster state from a backup", ArgsUsage: "FILE",
						Description: "   All nodes return to the saved state, and later changes are lost. The backup may come from another\n" +
							"   cluster. In that case this cluster keeps its id and its nodes, and runs the saved trees instead of its\n" +
							"   own. With the recovery code it also gets the secrets, but never the logins, tokens or receivers of alerts.\n" +
							"   If the backup was saved with --with-files, its files are uploaded first. Volumes are not in a backup.\n" +
							"   The command lists what it has left out, and how to set it again.",
						Examples: []command.Example{
							{Args: "raft snapshot restore backup.snap", Purpose: "Restore a backup in the cluster that it was taken from"},
							{Args: "raft snapshot restore backup.snap --recovery-code-file code.txt", Purpose: "Restore a backup in a new cluster, including its secrets"},
						},
						Flags: []cli.Flag{flags.Yes(), recoveryCodeFileFlag(), &cli.BoolFlag{
							Name: "replace", Usage: "with --yes: allow a backup of another cluster to replace this cluster's trees", DisableDefaultText: true,
						}},
						Action: connect.WithClient(restoreSnapshot),
					},
				},
			},
		},
	}
}

func showPeers(c *cli.Context, cl *client.Client) error {
	peers, err := cl.Peers(c.Context)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return console.PrintJSON(c, peers)
	}
	show.Peers(c.App.Writer, peers, console.Style())
	return nil
}

func saveSnapshot(c *cli.Context, cl *client.Client) error {
	sealed, err := fetchSnapshot(c.Context, cl)
	if err != nil {
		return err
	}
	if c.Bool("with-files") {
		return saveWithFiles(c, cl, sealed)
	}
	defer noteWhatBackupLacks(c, sealed)
	file := c.Args().First()
	if file == "-" {
		_, err := c.App.Writer.Write(sealed)
		return err
	}
	if err := fileio.WriteAtomically(file, sealed); err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "Saved the cluster state to %s (%d bytes).\n", file, len(sealed))
	warnIfSecretsUnrecoverable(c, sealed)
	return nil
}

func fetchSnapshot(ctx context.Context, cl *client.Client) ([]byte, error) {
	defer progress.Begin(ctx, "the state from the leader").End()
	var b bytes.Buffer
	err := cl.SaveSnapshot(ctx, &b)
	return b.Bytes(), err
}

func restoreSnapshot(c *cli.Context, cl *client.Client) error {
	file := c.Args().First()
	opened, err := openBackup(c, file)
	if err != nil {
		return err
	}
	defer opened.close()
	data := opened.snapshot
	state, err := apitype.OpenSnapshot(data)
	if err != nil {
		return err
	}
	saved, err := apitype.DescribeSnapshot(state)
	if err != nil {
		return err
	}
	request, err := decryptSavedSecrets(c, state, saved)
	if err != nil {
		return err
	}
	request.Snapshot, request.Replace = data, c.Bool("replace")
	if !c.Bool("yes") {
		now, err := cl.Status(c.Context)
		if err != nil {
			return err
		}
		if err := console.Confirm(c, formatRestorePrompt(file, saved, now)); err != nil {
			return err
		}
		request.Replace = true
	}
	if err := uploadSavedFiles(c, cl, opened.deliveries, saved, request.Replace); err != nil {
		return err
	}
	return restoreState(c, cl, request, saved)
}

// restoreState restores the snapshot and the secrets of a request.
func restoreState(c *cli.Context, cl *client.Client, request apitype.Restore, saved apitype.Saved) error {
	data := request.Snapshot
	defer progress.Begin(c.Context, fmt.Sprintf("the voters to restore %s (%d KiB)", describeTrees(saved.Trees), len(data)>>10+1)).End()
	inOneStep, err := canRestoreInOneStep(c, cl, request, saved)
	if err != nil {
		return err
	}
	var done apitype.Done
	switch {
	case inOneStep:
		done, err = cl.RestoreWithSecrets(c.Context, request)
	case request.Replace:
		done, err = cl.ReplaceSnapshot(c.Context, bytes.NewReader(data))
	default:
		done, err = cl.RestoreSnapshot(c.Context, bytes.NewReader(data))
	}
	if err != nil {
		return err
	}
	for line := range strings.SplitSeq(done.Message, "\n") {
		fmt.Fprintln(c.App.Writer, show.Clean(line))
	}
	defer noteWhatRestoreLacks(c, cl, data)
	if inOneStep {
		return nil
	}
	return restoreSecrets(c, cl, saved, request.Secrets)
}

// canRestoreInOneStep reports whether the decrypted secrets can be sent together with the snapshot.
// Otherwise the secrets are set after the restore.
func canRestoreInOneStep(c *cli.Context, cl *client.Client, request apitype.Restore, saved apitype.Saved) (bool, error) {
	const maxSnapshot = apitype.MaxSnapshot * 2 / 3 // leaves room for base64 and for the secrets
	if request.Secrets == nil || len(request.Snapshot) > maxSnapshot {
		return false, nil
	}
	now, err := cl.Status(c.Context)
	return now.Cluster.ID != saved.ClusterID, err
}

// formatRestorePrompt returns the question that confirms a restore. It says which trees the restore
// brings and which it stops.
func formatRestorePrompt(file string, saved apitype.Saved, now apitype.Status) string {
	var present, gone []string
	for _, t := range now.Trees {
		present = append(present, t.Name)
		if !slices.Contains(saved.Trees, t.Name) {
			gone = append(gone, t.Name)
		}
	}
	text := fmt.Sprintf("%s was saved on %s in cluster %s, with %s.\n", file, saved.At.Local().Format("2006-01-02 15:04:05"), saved.ClusterID, describeTrees(saved.Trees))
	if saved.ClusterID == now.Cluster.ID {
		if len(gone) > 0 {
			text += fmt.Sprintf("The backup does not contain %s, which will be stopped.\n", describeTrees(gone))
		}
		return text + "All nodes will return to the saved state, and all later changes will be lost. Continue?"
	}
	text += fmt.Sprintf("This is cluster %s, with %s. It keeps its id and its nodes. Its trees will be stopped, and the saved trees will be started.\n",
		now.Cluster.ID, describeTrees(present))
	return text + "If a node of " + saved.ClusterID + " is still running, its children will run twice, even exclusive children. Continue?"
}

func describeTrees(names []string) string {
	switch len(names) {
	case 0:
		return "no trees"
	case 1:
		return "the tree " + names[0]
	}
	return "the trees " + console.ShortList(names)
}

// The code below restores the secrets of another cluster along with its saved state. The secrets are
// decrypted here with the recovery code and encrypted again by the leader, so the code never leaves this
// process.

func recoveryCodeFileFlag() cli.Flag {
	return &cli.StringFlag{Name: "recovery-code-file", Usage: "read the recovery code from `FILE` (- is standard input), to restore the secrets of another cluster"}
}

// warnIfSecretsUnrecoverable warns if the secrets in a saved state could not be decrypted after the loss
// of all nodes.
func warnIfSecretsUnrecoverable(c *cli.Context, sealed []byte) {
	state, err := apitype.OpenSnapshot(sealed)
	if err != nil {
		return
	}
	if saved, err := apitype.DescribeSnapshot(state); err == nil && len(saved.Secrets) > 0 && !saved.Recoverable {
		fmt.Fprintln(c.App.ErrWriter, "Warning: the secrets in this backup cannot be restored in a new cluster. Create a recovery code with `selfware-node recovery-code`, then save the backup again.")
	}
}

// decryptSavedSecrets returns a request with the secrets from a saved state.
// It is called before anything is restored. Without --recovery-code-file the request is empty.
func decryptSavedSecrets(c *cli.Context, state []byte, saved apitype.Saved) (request apitype.Restore, err error) {
	if c.String("recovery-code-file") == "" {
		return request, nil
	}
	code, err := readRecoveryCode(c)
	if err != nil {
		return request, err
	}
	request.Secrets, err = unseal.SavedSecrets(state, code)
	if err != nil && !saved.Recoverable {
		return request, fmt.Errorf("%w, so no code can decrypt its secrets; nothing was restored\n"+
			"restore without --recovery-code-file, then set each secret again with `selfware-node secret set SECRET`", err)
	}
	return request, err
}

// restoreSecrets sets the secrets that were saved in another cluster, or prints which secrets are now
// missing.
func restoreSecrets(c *cli.Context, cl *client.Client, saved apitype.Saved, secrets map[string][]byte) error {
	for _, name := range slices.Sorted(maps.Keys(secrets)) {
		if _, err := cl.SetSecret(c.Context, name, secrets[name]); err != nil {
			return fmt.Errorf("the state is restored, but not the secret %s: %w; run the restore again", name, err)
		}
	}
	if secrets != nil {
		fmt.Fprintf(c.App.Writer, "restored %s\n", textutil.Count(len(secrets), "secret", "secrets"))
	}
	if len(secrets) > 0 || len(saved.Secrets) == 0 {
		return nil
	}
	now, err := cl.Status(c.Context)
	if err != nil || now.Cluster.ID == saved.ClusterID {
		return err
	}
	if slices.ContainsFunc(saved.Secrets, tree.IsEncryptedName) {
		fmt.Fprintf(c.App.ErrWriter, "The encrypted values of env are not restored, so the children that need them cannot start.\n"+
			"Apply the original files again, or put the old cluster's recovery code in code.txt and restore again:\n  %s\n", formatRestoreWithCodeCommand(c))
	}
	present, err := cl.Secrets(c.Context)
	missing := slices.DeleteFunc(slices.Clone(saved.Secrets), func(name string) bool {
		return tree.IsEncryptedName(name) || slices.ContainsFunc(present, func(s apitype.Secret) bool { return s.Name == name })
	})
	if err != nil || len(missing) == 0 {
		return err
	}
	fmt.Fprintf(c.App.ErrWriter, "These secrets are not restored, so the children that need them cannot start: %s.\n"+
		"Set each of them with `selfware-node secret set SECRET`, or put the old cluster's recovery code in code.txt and restore again:\n  %s\n",
		show.Clean(strings.Join(missing, ", ")), formatRestoreWithCodeCommand(c))
	return nil
}

// formatRestoreWithCodeCommand returns the command that repeats this restore with a recovery code. It has
// --replace, because the cluster now has the restored trees.
func formatRestoreWithCodeCommand(c *cli.Context) string {
	flags := []string{"--replace", "--recovery-code-file=code.txt"}
	if c.Bool("yes") {
		flags = append(flags, "--yes")
	}
	return cmdline.FormatWithFlags("raft snapshot restore", []string{c.Args().First()}, flags...)
}
