package volumes

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/fileio"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/tree"
)

// Command returns the command volumes.
func Command() *command.Command {
	return &command.Command{
		Name: "volumes", Usage: "list the volumes, or restore, import, export or remove the data of one",
		Group: command.ManagePrograms, IsReadOnly: true, IsList: true,
		Description: "   Without a command, it lists each volume with its node, its child, its backup and the progress of its move.\n" +
			"   VOLUME is a name from that list, such as shop/pgdata.",
		Examples: []command.Example{{Args: "volumes", Purpose: "See where the volumes are, and which are unused"}},
		Flags:    []cli.Flag{flags.JSON()},
		Action:   connect.WithClient(listVolumes),
		Subcommands: []*command.Command{
			backupsCommand(),
			restoreVolumeCommand(),
			{
				Name: "export", Usage: "save the data of a volume or a backup as a tar archive", ArgsUsage: "VOLUME [FILE]",
				Description: "   A child that runs is frozen for a moment, as for a backup, and its node needs room for a copy of the volume.\n" +
					"   A child that is stopped cannot start until the export has ended. Without FILE, the archive goes to\n" +
					"   standard output. An existing FILE is replaced, but only when the export is complete.\n" +
					"   The export fails after about 30 s without data, if the cluster has no leader or has lost the volume's node.\n\n" +
					"   VOLUME can also be a backup that `volumes backups` lists, such as shop/pgdata@17. No child is affected then.",
				Examples: []command.Example{{Args: "volumes export shop/pgdata pgdata.tar", Purpose: "Save the data of a database"}},
				Action:   connect.WithClient(exportVolume),
			},
			{
				Name: "import", Usage: "fill a volume from a tar archive, or all volumes of a tree from its Compose project", ArgsUsage: "VOLUME [FILE]",
				Description: "   Without FILE, the archive is read from standard input. The tree need not exist yet, so you can import\n" +
					"   data before the first apply. A child that runs on the volume must be stopped first. If the import\n" +
					"   fails, the volume is unchanged.\n\n" +
					"   With --compose, name a tree or one of its volumes. Each volume is filled from the project's folder or from\n" +
					"   Docker's volume. Run it on the project's machine, after `docker compose stop`, as a user who may read the\n" +
					"   data. With --flat, or if the project has a compose.selfware.yaml, the volumes are those of `apply`. Otherwise\n" +
					"   they are those of `import`.",
				Examples: []command.Example{
					{Args: "volumes import shop/pgdata pgdata.tar", Purpose: "Bring existing data, before the first apply"},
					{Args: "volumes import shop --compose compose.yaml", Purpose: "Bring all data of a Compose project"},
					{Args: "volumes import shop/pgdata pgdata.tar --replace --node n2", Purpose: "Use an archive on n2, after the volume's node was lost"},
				},
				Flags: []cli.Flag{
					&cli.StringFlag{Name: "compose", Usage: "copy the data of the project in this Compose `FILE`"},
					&cli.BoolFlag{Name: "flat", Usage: "with --compose: convert the project as apply does", DisableDefaultText: true},
					&cli.StringSliceFlag{Name: "merge", Usage: "with --flat: merge this Compose `FILE` too; may be given several times"},
					&cli.StringSliceFlag{Name: "env-file", Usage: "with --flat: fill in variables from this `FILE` instead of .env; may be given several times"},
					&cli.StringSliceFlag{Name: "profile", Usage: "with --flat: include the services of this `PROFILE`; may be given several times"},
					&cli.StringFlag{Name: "node", Usage: "put the volume on this `NODE` (default: its current node, or else a suitable node)"},
					&cli.BoolFlag{Name: "replace", Usage: "replace the data of an existing volume", DisableDefaultText: true},
				},
				Action: connect.WithClient(importVolume),
			},
			{
				Name: "remove", Usage: "delete a volume and its data, or a backup", ArgsUsage: "VOLUME",
				Description: "   A child that runs on the volume must be stopped first. It gets a new, empty volume at its next start.\n" +
					"   The volume's backup stays until you remove it by its own name, such as shop/pgdata@17. The command asks\n" +
					"   for confirmation only in a terminal. If the volume's node does not answer, that node keeps its copy\n" +
					"   until you delete it, and `status` says where once the node is back.\n\n" +
					"   For a snapshot, the command waits until its data has left the repository. Removing the last volume of a\n" +
					"   removed named instance also erases that instance's logs.",
				Examples: []command.Example{{Args: "volumes remove shop/old-data", Purpose: "Delete a volume that is no longer needed"}},
				Flags:    []cli.Flag{flags.Yes()},
				Action:   connect.WithClient(removeVolume),
			},
			{
				Name: "accept", Usage: "use the older copy of a volume that its node has found", ArgsUsage: "VOLUME",
				Description: "   If a disk or a machine was put back to a snapshot, the child waits instead of starting on older data.\n" +
					"   This command lets it start. The changes since the snapshot are lost. It asks for confirmation only\n" +
					"   in a terminal.",
				Examples: []command.Example{{Args: "volumes accept shop/pgdata", Purpose: "Start a database on the snapshot that its disk was put back to"}},
				Flags:    []cli.Flag{flags.Yes()},
				Action:   connect.WithClient(acceptVolume),
			},
			promoteVolumeCommand(),
			repairVolumeCommand(),
			{
				Name: "create-store", Usage: "let this machine's node replace a store that is lost for good",
				Description: "   A node that has had a store creates no other by itself, because its disk may only be unmounted. Run\n" +
					"   this on the node's machine after you have replaced that disk. The node may be running. Then import or\n" +
					"   remove the volumes that were in the lost store.",
				Examples: []command.Example{{Args: "volumes create-store", Purpose: "Use a node again after its data disk was replaced"}},
				Action:   allowNewStore,
			},
		},
	}
}

func listVolumes(c *cli.Context, cl *client.Client) error {
	all, err := cl.Volumes(c.Context)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return console.PrintJSON(c, all)
	}
	show.Volumes(c.App.Writer, all, console.Style())
	return nil
}

// volumeArgument returns the command's VOLUME.
func volumeArgument(c *cli.Context) (string, error) {
	name := c.Args().First()
	if !tree.ValidVolumeName(name) {
		return "", exit.Usagef("%q is not the name of a volume, such as shop/pgdata; `selfware-node volumes` lists the names", name)
	}
	return name, nil
}

// maxStopWait is how long a command waits for the child of a volume to finish stopping.
const maxStopWait = 5 * time.Minute

// waitWhileUserStops waits while a child of a volume is stopping, so that a script can follow `stop` with a command
// for the volume. It ignores errors: the request for the volume is refused if the child still runs.
func waitWhileUserStops(c *cli.Context, cl *client.Client, name string) {
	all, _ := cl.Volumes(c.Context)
	i := slices.IndexFunc(all, func(v apitype.Volume) bool { return v.Name == name && v.User != "" })
	if i < 0 {
		return
	}
	ctx, cancel := context.WithTimeout(c.Context, maxStopWait)
	defer cancel()
	defer progress.Begin(ctx, cmp.Or(strings.Join(all[i].SharedBy(), ", "), all[i].User)+" to stop").End()
	isStoppingUser := func(ch apitype.ChildStatus) bool {
		return ch.Status == tree.PhaseStopping && usesVolume(ch.Path, all[i])
	}
	for {
		t, err := cl.Tree(ctx, tree.TreeName(name))
		if err != nil || !slices.ContainsFunc(t.Children, isStoppingUser) || !wait.Sleep(ctx, await.PollInterval) {
			return
		}
	}
}

func removeVolume(c *cli.Context, cl *client.Client) error {
	if strings.Contains(c.Args().First(), "@") {
		return removeBackup(c, cl)
	}
	name, err := volumeArgument(c)
	if err != nil {
		return err
	}
	if err := confirmRemoveVolume(c, cl, name); err != nil {
		return err
	}
	waitWhileUserStops(c, cl, name)
	done, err := cl.RemoveVolume(c.Context, name)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	return nil
}

func acceptVolume(c *cli.Context, cl *client.Client) error {
	name, err := volumeArgument(c)
	if err == nil && console.ShouldPrompt(c) {
		err = console.Confirm(c, "This gives up the changes that were made to "+name+" after its older copy. Continue?")
	}
	if err != nil {
		return err
	}
	done, err := cl.AcceptVolume(c.Context, name)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	return nil
}

// confirmRemoveVolume tells a person what will be deleted, and asks for confirmation.
func confirmRemoveVolume(c *cli.Context, cl *client.Client, name string) error {
	if !console.ShouldPrompt(c) {
		return nil
	}
	all, err := cl.Volumes(c.Context)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(all, func(v apitype.Volume) bool { return v.Name == name })
	if i < 0 {
		return fmt.Errorf("there is no volume %q; `selfware-node volumes` lists them", name)
	}
	v, size := all[i], ""
	if v.Bytes > 0 {
		size = ", " + textutil.Bytes(v.Bytes)
	}
	format := "This permanently deletes the data in %s (on %s%s, used by %s). Continue?"
	if v.Status == apitype.VolumeUnavailable {
		format = "This removes %s (on %s%s, used by %s). Unless %[2]s is back by then, it keeps its copy until you delete it. Continue?"
	}
	return console.Confirm(c, show.Clean(fmt.Sprintf(format, name, v.Node, size, cmp.Or(strings.Join(v.SharedBy(), ", "), v.User, "no child"))))
}

func exportVolume(c *cli.Context, cl *client.Client) (err error) {
	name, download := c.Args().First(), cl.ExportVolume
	if volume, _, isBackup := strings.Cut(name, "@"); isBackup && tree.ValidVolumeName(volume) {
		download = cl.ExportBackup
	} else if _, err := volumeArgument(c); err != nil {
		return err
	}
	file := cmp.Or(c.Args().Get(1), "-")
	if file == "-" && console.IsTerminal(os.Stdout) {
		return exit.Usagef("cannot write an archive to a terminal: name a FILE, or redirect the output")
	}
	waitWhileUserStops(c, cl, name)
	counter := &progressCounter{what: "the data in " + name, waiting: progress.Begin(c.Context, "the data in "+name)}
	defer counter.waiting.End()
	check := func(ctx context.Context) error { return checkExportSource(ctx, cl, name) }
	export := func(w io.Writer) error {
		to := &exportWriter{w: io.MultiWriter(w, counter)}
		return to.downloadWithTimeout(c.Context, func(ctx context.Context) error { return download(ctx, name, to) }, check)
	}
	replaced := ""
	if info, err := os.Stat(file); err == nil && info.Mode().IsRegular() {
		replaced = ", replacing the previous file"
	}
	if file != "-" {
		err = writeArchive(file, export)
	} else {
		err = writeAndSync(c.App.Writer, export)
	}
	counter.waiting.End()
	switch {
	case err != nil && counter.bytes > 0:
		return fmt.Errorf("the export of %s is incomplete: %w", name, err)
	case err == nil && file != "-":
		fmt.Fprintf(c.App.ErrWriter, "Exported %s to %s (%s)%s.\n", name, show.Clean(file), textutil.Bytes(counter.bytes), replaced)
	}
	return err
}

// writeArchive writes a regular file completely or not at all. It writes directly to a pipe or a device.
func writeArchive(path string, write func(io.Writer) error) error {
	info, err := os.Stat(path)
	if err != nil {
		return fileio.StreamAtomically(path, write)
	}
	if info.Mode().IsRegular() {
		target, err := filepath.EvalSymlinks(path)
		if err != nil {
			return fmt.Errorf("cannot write %s: %w", path, err)
		}
		return fileio.StreamAtomically(target, write)
	}
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return fmt.Errorf("cannot write the archive: %w", err)
	}
	defer f.Close()
	if console.IsTerminal(f) {
		return exit.Usagef("cannot write an archive to %s: it is a terminal", path)
	}
	return writeAndSync(f, write)
}

func importVolume(c *cli.Context, cl *client.Client) error {
	if c.IsSet("compose") {
		return importComposeVolumes(c, cl)
	}
	if err := flags.Refuse(c, "needs --compose", "flat", "merge", "env-file", "profile"); err != nil {
		return err
	}
	name, err := volumeArgument(c)
	if err != nil {
		return err
	}
	archive := c.App.Reader
	switch file := cmp.Or(c.Args().Get(1), "-"); {
	case file != "-":
		f, err := openArchive(file)
		if err != nil {
			return err
		}
		defer f.Close()
		archive = f
	case console.IsTerminal(os.Stdin):
		return exit.Usagef("cannot read an archive from a terminal: name a FILE, or redirect the input")
	}
	return sendArchive(c, cl, name, archive, client.ImportOptions{Node: c.String("node"), Replace: c.Bool("replace")})
}

// sendArchive fills a volume from an archive, and prints the result.
func sendArchive(c *cli.Context, cl *client.Client, name string, archive io.Reader, o client.ImportOptions) error {
	if o.Replace {
		WarnOfLostHomes(c, cl, name)
	}
	waitWhileUserStops(c, cl, name)
	counter := &progressCounter{what: "the import of " + name, waiting: progress.Begin(c.Context, "the import of "+name)}
	defer counter.waiting.End()
	done, err := cl.ImportVolume(c.Context, name, io.TeeReader(archive, counter), o)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	return nil
}

// WarnOfLostHomes prints a warning for each of the named volumes that is plain and whose node is lost. It prints none
// if the machine has joined again under its name, because the old node is then not running there.
func WarnOfLostHomes(c *cli.Context, cl *client.Client, names ...string) {
	all, _ := cl.Volumes(c.Context) // the change itself reports a cluster that does not answer
	for _, v := range all {
		if v.Status != apitype.VolumeUnavailable || v.Mirror != nil || !slices.Contains(names, v.Name) {
			continue
		}
		nodes, _ := cl.Nodes(c.Context)
		if slices.ContainsFunc(nodes, func(n apitype.NodeStatus) bool {
			return n.Name == v.Node && n.Status != apitype.NodeLost && n.Status != apitype.NodeLeft
		}) {
			continue
		}
		warning := "warning: " + v.Name + " is on a lost node"
		if slices.ContainsFunc(nodes, func(n apitype.NodeStatus) bool { return n.Name == v.Node && n.BrokenLink }) {
			warning += ", but that machine is running"
		}
		fmt.Fprintln(c.App.ErrWriter, show.Clean(warning+"; "+textutil.MayStillServe(v.Node)))
	}
}

func openArchive(path string) (*os.File, error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return nil, exit.Usagef("%s is a folder, not a tar archive; to import it, pipe `tar -C %s -c .` into this command", path, cmdline.Quote(path))
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("cannot read the archive: %w", err)
	}
	return f, nil
}

// progressCounter is a writer that counts bytes, and shows their number in the progress line.
type progressCounter struct {
	what    string
	waiting *progress.Wait
	bytes   int64
}

// Write implements io.Writer.
func (p *progressCounter) Write(data []byte) (int, error) {
	p.bytes += int64(len(data))
	p.waiting.For(p.what + " (" + textutil.Bytes(p.bytes) + " so far)")
	return len(data), nil
}
