package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/bounded"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/fileio"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/internal/remote/clusterbackup"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/internal/storage/fileapi"
)

// This file has the part of saving and restoring a backup that is about files and volumes.

// restoreCheckTimeout limits the search for files that are missing after a restore.
const restoreCheckTimeout = 20 * time.Second

// saveWithFiles writes a backup with a snapshot and the folders that it needs.
func saveWithFiles(c *cli.Context, cl *client.Client, sealed []byte) error {
	needs, err := clusterbackup.NeedsOf(sealed)
	if err != nil {
		return fmt.Errorf("%w; use the version of selfware-node that the cluster runs", err)
	}
	shown := &console.UploadProgress{C: c}
	defer shown.End()
	var missing []clusterbackup.Folder
	write := func(w io.Writer) (err error) {
		missing, err = clusterbackup.Save(c.Context, cl, w, sealed, needs.Folders, shown.Update)
		return err
	}
	file := c.Args().First()
	if file == "-" {
		err = write(c.App.Writer)
	} else {
		err = fileio.StreamAtomically(file, write)
	}
	if err != nil {
		return err
	}
	if info, err := os.Stat(file); file != "-" && err == nil {
		fmt.Fprintf(c.App.Writer, "Saved the cluster state and %s of files to %s (%s).\n",
			textutil.Count(len(needs.Folders)-len(missing), "folder", "folders"), file, textutil.Bytes(info.Size()))
	}
	warnIfSecretsUnrecoverable(c, sealed)
	noteVolumesNotSaved(c, needs)
	return reportUnsavedFolders(c, missing)
}

// reportUnsavedFolders warns if a backup lacks files of earlier revisions, and fails if it lacks files that are in use.
func reportUnsavedFolders(c *cli.Context, missing []clusterbackup.Folder) error {
	current := slices.DeleteFunc(slices.Clone(missing), func(f clusterbackup.Folder) bool { return !f.Current })
	if len(current) > 0 {
		return fmt.Errorf("the backup was written, but it lacks the files of %s, because no reachable node has them intact\n"+
			"start the nodes that are down, or apply the tree files again; then save another backup", describeTrees(clusterbackup.TreesOf(current)))
	}
	if len(missing) > 0 {
		fmt.Fprintf(c.App.ErrWriter, "Warning: the backup lacks the files of some earlier revisions of %s, because no reachable node has them.\n",
			describeTrees(clusterbackup.TreesOf(missing)))
	}
	return nil
}

// noteWhatBackupLacks says which files and volumes are not in a backup of the state alone.
func noteWhatBackupLacks(c *cli.Context, sealed []byte) {
	needs, _ := clusterbackup.NeedsOf(sealed) // the state of a newer version can be saved, but not read
	if len(needs.Folders) > 0 {
		fmt.Fprintf(c.App.ErrWriter, "The files of %s are not in this backup. Add --with-files to include them.\n", describeTrees(clusterbackup.TreesOf(needs.Folders)))
	}
	noteVolumesNotSaved(c, needs)
}

func noteVolumesNotSaved(c *cli.Context, needs clusterbackup.Needs) {
	if needs.Volumes > 0 {
		fmt.Fprintf(c.App.ErrWriter, "The data of %s is not in a backup of the cluster. Save it with `selfware-node volumes export VOLUME`, or with the program's own tools.\n",
			textutil.Count(needs.Volumes, "volume", "volumes"))
	}
}

// openedBackup is a backup to restore, with or without files.
type openedBackup struct {
	snapshot   []byte // sealed
	deliveries []upload.Delivery
	files      []*os.File
}

func (b *openedBackup) close() {
	for _, f := range b.files {
		f.Close()
	}
}

// openBackup reads a backup from a file, or from standard input for "-". The caller must call close.
func openBackup(c *cli.Context, path string) (*openedBackup, error) {
	b, in := new(openedBackup), c.App.Reader
	if path != "-" {
		f, err := os.Open(path)
		if err != nil {
			return nil, fmt.Errorf("cannot read %s: %w", path, err)
		}
		b.files, in = append(b.files, f), f
	}
	if err := b.readBackup(c.Context, path, in); err != nil {
		b.close()
		return nil, err
	}
	return b, nil
}

// readBackup reads a backup with or without files from in.
func (b *openedBackup) readBackup(ctx context.Context, path string, in io.Reader) error {
	head, in, err := bounded.Peek(in, len(clusterbackup.Magic))
	if string(head) == clusterbackup.Magic {
		return b.readWithFiles(ctx, path, in)
	}
	if err == nil {
		b.snapshot, err = apitype.ReadSnapshot(in)
	}
	if err != nil && !errors.As(err, new(*apitype.Problem)) {
		return fmt.Errorf("cannot read %s: %w", path, err)
	}
	return err
}

// readWithFiles checks a backup with files. in reads it from its beginning.
func (b *openedBackup) readWithFiles(ctx context.Context, path string, in io.Reader) error {
	defer progress.Begin(ctx, "the check of the backup").End()
	if info, err := os.Stat(path); path == "-" || err != nil || !info.Mode().IsRegular() {
		if err := b.copyToTempFile(in); err != nil {
			return fmt.Errorf("cannot copy the backup to a temporary file: %w; give the name of a file instead, or set TMPDIR", err)
		}
	}
	checked, err := clusterbackup.Open(ctx, b.files[len(b.files)-1])
	if err != nil {
		return fmt.Errorf("cannot use the backup %s: %w; nothing was restored", path, err)
	}
	b.snapshot, b.deliveries = checked.Snapshot, checked.Deliveries()
	return nil
}

// copyToTempFile copies a stream, because blocks are read in the order in which the cluster asks for them.
func (b *openedBackup) copyToTempFile(in io.Reader) error {
	f, err := os.CreateTemp("", "selfware-backup-")
	if err != nil {
		return err
	}
	b.files = append(b.files, f)
	if err := os.Remove(f.Name()); err != nil {
		return err
	}
	_, err = io.Copy(f, in)
	return err
}

// uploadSavedFiles brings the folders of a backup to the voters. It uploads nothing if the restore will be refused
// because replace is not set.
func uploadSavedFiles(c *cli.Context, cl *client.Client, deliveries []upload.Delivery, saved apitype.Saved, replace bool) error {
	if len(deliveries) == 0 {
		return nil
	}
	now, err := cl.Status(c.Context)
	if err != nil {
		return err
	}
	if !replace && now.Cluster.ID != saved.ClusterID && len(now.Trees) > 0 {
		return fmt.Errorf("cannot restore a backup of cluster %q: this is %q, and has trees; add --replace to stop and replace them", saved.ClusterID, now.Cluster.ID)
	}
	shown := &console.UploadProgress{C: c}
	defer shown.End()
	result, err := upload.Deliver(c.Context, cl, deliveries, shown.Update, nil)
	if err != nil {
		return signals.ExplainInterrupt(c, fmt.Errorf("%v; nothing was restored", err), "nothing was restored", "run the command again to resume the upload")
	}
	fmt.Fprintf(c.App.Writer, "Uploaded the files of %s: %s had to be sent.\n", textutil.Count(len(deliveries), "tree", "trees"), textutil.Bytes(result.Sent))
	console.WarnAboutFetches(c, result)
	return nil
}

// noteWhatRestoreLacks names the restored trees whose files no node has, and says that volumes were not restored.
func noteWhatRestoreLacks(c *cli.Context, cl *client.Client, sealed []byte) {
	needs, _ := clusterbackup.NeedsOf(sealed) // the cluster may be newer than this command
	ctx, cancel := context.WithTimeout(c.Context, restoreCheckTimeout)
	defer cancel()
	var lacking []string
	for _, name := range clusterbackup.TreesOf(needs.Folders) {
		var files fileapi.TreeFiles
		err := upload.Retry(ctx, func() (_ bool, err error) {
			files, err = upload.Remote{Client: cl, Tree: name}.Describe(ctx)
			return false, err
		})
		if err != nil {
			fmt.Fprintf(c.App.ErrWriter, "Warning: cannot check whether the cluster has the files of %s: %v\n", name, err)
			break
		}
		if slices.ContainsFunc(files.Current, func(f fileapi.CurrentFiles) bool { return !f.Present }) {
			lacking = append(lacking, name)
		}
	}
	if len(lacking) > 0 {
		fmt.Fprintf(c.App.ErrWriter, "The cluster lacks the files of %s, so those children cannot start. To upload the files, run `selfware-node apply FILE` with each of these trees.\n",
			textutil.AndList(lacking))
	}
	if needs.Volumes > 0 {
		fmt.Fprintln(c.App.ErrWriter, "The data of volumes is not in a backup, so it was not restored. `selfware-node volumes` shows the state of each volume.")
	}
}
