package restic

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/wire/repostate"
	"github.com/selfware/selfware/tree"
)

// Source is a folder to store.
type Source struct {
	// Snapshot describes it, without an ID.
	Snapshot
	// Dir has the Entries.
	Dir     string
	Entries []string
	// SharesFilesWith has the Volume, Backup and At of the snapshot with which Dir shares the inodes of all unchanged files,
	// and of no others. It may be zero.
	SharesFilesWith Snapshot
}

// ErrOtherRepository means that the address no longer leads to the repository with the ID of the client's Task.
var ErrOtherRepository = errors.New("the repository with the earlier backups is gone")

// Store stores the volumes of one backup, unless the repository has them already. It then checks the repository if the Task
// asks for that, and removes the expired snapshots of the same volumes. The faults of these two steps are in the result.
func (c Client) Store(ctx context.Context, sources []Source) (found repostate.State, err error) {
	found.Address = c.Task.Address
	if found.ID, err = c.openOrCreate(ctx); err != nil {
		return found, err
	}
	existing, err := c.listAll(ctx, tree.TreeName(sources[0].Volume), transferPatience)
	if unreadable, is := errors.AsType[UnreadableError](err); is {
		found.Unreadable = unreadable.Error()
	} else if err != nil {
		return found, err
	}
	for _, source := range sources {
		if findSnapshotID(existing, source.Snapshot) != "" {
			continue
		}
		if err := c.storeOne(ctx, source, findSnapshotID(existing, source.SharesFilesWith)); err != nil {
			return found, err
		}
	}
	isDamaged := c.Task.IsDamaged
	if c.Task.CheckPart != 0 {
		found.Check = c.check(ctx, c.Task.CheckPart)
		isDamaged = found.Check.IsDamaged || isDamaged && found.Check.Fault != ""
	}
	if isDamaged || found.Unreadable != "" { // the old snapshots may be the only good ones
		return found, ctx.Err()
	}
	kept := slices.Concat(c.Restored, findLastBefore(existing, sources, c.RestoreTimes))
	if err := c.removeSnapshots(ctx, findExpired(existing, sources, c.Keep, kept...)); err != nil {
		found.NotExpired, found.IsAppendOnly = err.Error(), resticSays(err, refusedRemovalText)
	}
	return found, ctx.Err()
}

// openOrCreate returns the id of the repository. It creates a missing repository only if the Task expects none, and
// only in a folder whose parent exists.
func (c Client) openOrCreate(ctx context.Context) (string, error) {
	id, err := c.readID(ctx)
	switch isMissing := resticSaysNoRepository(err); {
	case isMissing && c.Task.ID == "":
		if err := c.checkParentFolder(ctx); err != nil {
			return "", fmt.Errorf("cannot create the repository: %w", err)
		}
		if _, err := c.run(ctx, call{args: []string{"init"}, patience: shortPatience}); err != nil {
			return "", err
		}
		return c.readID(ctx)
	case isMissing:
		return "", fmt.Errorf("%w: its address has no repository", ErrOtherRepository)
	case err == nil && c.Task.ID != "" && id != c.Task.ID:
		return "", fmt.Errorf("%w: its address has a different repository, with the id %.10s instead of %.10s", ErrOtherRepository, id, c.Task.ID)
	}
	return id, err
}

func (c Client) readID(ctx context.Context) (string, error) {
	out, err := c.run(ctx, call{args: []string{"cat", "--no-lock", "--json", "config"}, name: "restic", patience: shortPatience})
	if err != nil {
		return "", err
	}
	var config struct{ ID string }
	if json.Unmarshal(out.stdout, &config) != nil || !snapshotID.MatchString(config.ID) {
		return "", errors.New("restic has not printed the id of the repository")
	}
	return config.ID, nil
}

// findSnapshotID returns the id of a snapshot, or "".
func findSnapshotID(all []Snapshot, wanted Snapshot) string {
	if i := slices.IndexFunc(all, wanted.isDuplicateOf); i >= 0 {
		return all[i].ID
	}
	return ""
}

// storeOne makes a snapshot. With a parent, restic does not read the files whose inodes it knows. Their ctime changes
// whenever a copy gets another link to them.
func (c Client) storeOne(ctx context.Context, s Source, parent string) error {
	args := []string{"backup", "--quiet", "--host=selfware", "--tag=" + s.tags(), "--time=" + s.At.Time().Format(time.DateTime), "--force"}
	if parent != "" {
		args = append(args[:len(args)-1], "--parent="+parent, "--ignore-ctime")
	}
	flags, flagsErr := c.flagsIn(backupFlagsVariable)
	links, linksErr := saveOddLinks(s)
	defer os.Remove(filepath.Join(s.Dir, linksFile))
	alias, aliasErr := c.makeAlias(s)
	defer os.Remove(alias)
	if err := cmp.Or(flagsErr, linksErr, aliasErr); err != nil {
		return err
	}
	backup := call{args: slices.Concat(args, flags, s.Entries, links), dir: s.Dir, alias: alias, patience: transferPatience, hopeless: fullText}
	err := c.runWhenUnlocked(ctx, backup)
	if hasExitCode(err, exitIncomplete) {
		all, listErr := c.listAll(ctx, tree.TreeName(s.Volume), transferPatience)
		if id := findSnapshotID(all, s.Snapshot); id != "" {
			listErr = c.runWhenUnlocked(ctx, forgetCall(id))
		}
		err = errors.Join(err, listErr)
	}
	if err == nil && len(flags) > 0 {
		return c.checkStored(ctx, s, slices.Concat(s.Entries, links), flags)
	}
	return err
}

// makeAlias creates a symbolic link to the folder of a source, whose path is the same for all backups of the volume. restic
// records that path. The policies of `restic forget` need this, because they apply to each path by itself.
func (c Client) makeAlias(s Source) (string, error) {
	alias := c.aliasOf(s)
	_ = os.Remove(alias) // a killed process may have left it
	if err := os.MkdirAll(c.AliasDir, 0o700); err != nil {
		return alias, err
	}
	return alias, os.Symlink(s.Dir, alias)
}

func (c Client) aliasOf(s Source) string {
	return filepath.Join(c.AliasDir, strings.ReplaceAll(s.Volume, "/", "@")+"+"+s.Identity)
}
