package restic

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// This file makes sure that the user's flags for `restic backup` do not leave out a whole volume.

// dataFolder is the entry of a Source that has the volume's files.
const dataFolder = "data"

// checkStored returns an error unless the repository has a snapshot with these entries at its top. With flags of the user,
// restic can succeed without storing them. A snapshot that lacks an entry is removed, so that it never counts as a backup.
func (c Client) checkStored(ctx context.Context, s Source, entries, flags []string) error {
	all, err := c.listAll(ctx, tree.TreeName(s.Volume), transferPatience)
	id := findSnapshotID(all, s.Snapshot)
	if id == "" {
		return cmp.Or(err, fmt.Errorf("restic has made no snapshot of %s; remove flags such as --dry-run from %s", s.Volume, backupFlagsVariable))
	}
	// From version 0.19 on, `--exclude data` keeps that folder, and leaves out all that is in it.
	mayBeEmptied := hasEntries(filepath.Join(s.Dir, dataFolder)) && c.excludesAnyFile(ctx, s, flags)
	args := []string{"ls", "--no-lock", "--json", id, "/"}
	if mayBeEmptied { // only then, because the folder may have millions of entries
		args = append(args, "/"+dataFolder)
	}
	out, err := c.run(ctx, call{args: args, patience: transferPatience})
	if err != nil {
		return err
	}
	isStored, hasData := make(map[string]bool), false
	for line := range bytes.Lines(out.stdout) {
		var entry struct{ Path string }
		if json.Unmarshal(line, &entry) == nil {
			isStored[entry.Path], hasData = true, hasData || strings.HasPrefix(entry.Path, "/"+dataFolder+"/")
		}
	}
	for _, name := range entries {
		if !isStored["/"+name] || name == dataFolder && mayBeEmptied && !hasData {
			const format = "the snapshot of %s lacks %q, which a restore needs; in %s, exclude only paths below data, such as data/cache"
			return errors.Join(fmt.Errorf(format, s.Volume, name, backupFlagsVariable), c.runWhenUnlocked(ctx, forgetCall(id)))
		}
	}
	return nil
}

func hasEntries(dir string) bool {
	f, err := os.Open(dir)
	if err != nil {
		return false
	}
	defer f.Close()
	names, _ := f.Readdirnames(1)
	return len(names) > 0
}

// excludesAnyFile reports whether flags leave out even a file with an arbitrary name in the data of a source. That tells
// `--exclude data` from a volume that so far has nothing but an excluded cache. It makes a dry run on a folder with one such
// file. It also returns true if that run fails, unless restic is older than version 0.13, which has no dry runs.
func (c Client) excludesAnyFile(ctx context.Context, s Source, flags []string) bool {
	s.Dir = c.aliasOf(s) + ".trial"
	defer os.RemoveAll(s.Dir)
	data := filepath.Join(s.Dir, dataFolder)
	alias, err := c.makeAlias(s)
	defer os.Remove(alias)
	if cmp.Or(err, os.MkdirAll(data, 0o700), os.WriteFile(filepath.Join(data, "selfware-trial"), nil, 0o600)) != nil {
		return true
	}
	args := slices.Concat([]string{"backup", "--no-lock", "--quiet", "--json", "--dry-run", "--force"}, flags, []string{dataFolder})
	out, err := c.run(ctx, call{args: args, dir: s.Dir, alias: alias, patience: transferPatience})
	for line := range bytes.Lines(out.stdout) {
		var summary struct {
			Files int `json:"total_files_processed"`
		}
		if json.Unmarshal(line, &summary) == nil && summary.Files > 0 {
			return false
		}
	}
	return !resticSays(err, noDryRunText)
}

var noDryRunText = regexp.MustCompile(`unknown flag: --dry-run`)
