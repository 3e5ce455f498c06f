package restic

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

// Snapshot is one volume of a backup.
type Snapshot struct {
	ID     string `json:"id"`
	Volume string `json:"volume"`
	// Identity is the same for all snapshots of a volume, and differs for any other volume with that name, in any cluster.
	Identity string `json:"identity"`
	// Backup is the same for the volumes that were copied at one instant. Volumes is their number, and Bytes their size.
	Backup  string        `json:"backup"`
	Volumes int           `json:"volumes"`
	Bytes   int64         `json:"bytes"`
	At      tree.WallTime `json:"at"`
}

// NameInCluster returns the Identity for the ID of a volume, or the Backup for the number of a backup.
func NameInCluster(clusterID string, number uint64) string {
	return clusterID + "-" + strconv.FormatUint(number, 10)
}

// tags returns the value of restic's --tag. These tags are a stored format.
func (s Snapshot) tags() string {
	return fmt.Sprintf("%s,volume=%s,identity=%s,backup=%s,volumes=%d,bytes=%d,at=%d",
		treeTag(tree.TreeName(s.Volume)), s.Volume, s.Identity, s.Backup, s.Volumes, s.Bytes, s.At)
}

func treeTag(name string) string { return "selfware=" + name }

var snapshotID = regexp.MustCompile(`^[0-9a-f]{64}$`)

// parseSnapshot is the reverse of tags. It returns false for a snapshot that Store has not made for this tree.
func parseSnapshot(treeName, id string, tags []string) (Snapshot, bool) {
	values := make(map[string]string)
	for _, tag := range tags {
		name, value, _ := strings.Cut(tag, "=")
		values[name] = value
	}
	s := Snapshot{ID: id, Volume: values["volume"], Identity: values["identity"], Backup: values["backup"]}
	s.Volumes, _ = strconv.Atoi(values["volumes"])
	s.Bytes, _ = strconv.ParseInt(values["bytes"], 10, 64)
	at, _ := strconv.ParseInt(values["at"], 10, 64)
	s.At = tree.WallTime(at)
	isOfTree := tree.ValidVolumeName(s.Volume) && tree.TreeName(s.Volume) == treeName
	return s, isOfTree && snapshotID.MatchString(id) && s.Identity != "" && s.Backup != "" && at > 0
}

// listAll returns the snapshots of a tree, the oldest first.
func (c Client) listAll(ctx context.Context, treeName string) (all []Snapshot, err error) {
	output, err := c.run(ctx, "/", "snapshots", "--no-lock", "--json", "--tag="+treeTag(treeName))
	if err != nil {
		return nil, err
	}
	var listed []struct {
		ID   string
		Tags []string
	}
	if err := json.Unmarshal(output, &listed); err != nil {
		return nil, fmt.Errorf("cannot read restic's list of snapshots: %w", err)
	}
	for _, l := range listed {
		if s, isOurs := parseSnapshot(treeName, l.ID, l.Tags); isOurs {
			all = append(all, s)
		}
	}
	slices.SortStableFunc(all, func(a, b Snapshot) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Backup, b.Backup), cmp.Compare(a.Volume, b.Volume))
	})
	return all, nil
}

// List returns the complete backups of a tree, the oldest first. Each has one snapshot for each volume, sorted by volume.
func (c Client) List(ctx context.Context, treeName string) (backups [][]Snapshot, err error) {
	all, err := c.listAll(ctx, treeName)
	if resticSaysNoRepository(err) {
		return nil, fmt.Errorf("it cannot be reached, or does not exist until the first backup creates it (%w)", err)
	}
	all = slices.CompactFunc(all, func(a, b Snapshot) bool { return a.Backup == b.Backup && a.Volume == b.Volume })
	for len(all) > 0 {
		count := 1
		for count < len(all) && all[count].Backup == all[0].Backup {
			count++
		}
		if count == all[0].Volumes {
			backups = append(backups, all[:count:count])
		}
		all = all[count:]
	}
	return backups, err
}

// Source is a folder to store.
type Source struct {
	// Snapshot describes it, without an ID.
	Snapshot
	// Dir has the Entries.
	Dir     string
	Entries []string
	// SharesFilesWith is the Backup with which Dir shares the inodes of all unchanged files, and of no others. It may be "".
	SharesFilesWith string
}

// Store stores the volumes of one backup, unless the repository has them already, and then removes those snapshots of the
// same volumes that have expired. It creates the repository if there is none.
func (c Client) Store(ctx context.Context, sources []Source) error {
	existing, err := c.listAll(ctx, tree.TreeName(sources[0].Volume))
	if resticSaysNoRepository(err) {
		_, err = c.run(ctx, "/", "init") // it refuses to replace a repository
	}
	if err != nil {
		return err
	}
	for _, source := range sources {
		if find(existing, source.Volume, source.Backup) != "" {
			continue
		}
		if err := c.storeOne(ctx, source, find(existing, source.Volume, source.SharesFilesWith)); err != nil {
			return err
		}
	}
	return c.removeSnapshots(ctx, findExpired(existing, sources, c.Keep))
}

// find returns the id of a snapshot, or "".
func find(all []Snapshot, volume, backup string) string {
	if i := slices.IndexFunc(all, func(s Snapshot) bool { return s.Volume == volume && s.Backup == backup }); i >= 0 {
		return all[i].ID
	}
	return ""
}

// exitIncomplete is the exit code of a backup that lacks some files.
const exitIncomplete = 3

// storeOne makes a snapshot. With a parent, restic does not read the files whose inodes it knows. Their ctime changes
// whenever a copy gets another link to them.
func (c Client) storeOne(ctx context.Context, s Source, parent string) error {
	args := []string{"backup", "--quiet", "--host=selfware", "--tag=" + s.tags(), "--time=" + s.At.Time().Format(time.DateTime), "--force"}
	if parent != "" {
		args = append(args[:len(args)-1], "--parent="+parent, "--ignore-ctime")
	}
	_, err := c.runWhenUnlocked(ctx, s.Dir, append(args, s.Entries...)...)
	if f, is := errors.AsType[*failure](err); is && f.exitCode == exitIncomplete {
		all, listErr := c.listAll(ctx, tree.TreeName(s.Volume))
		if id := find(all, s.Volume, s.Backup); id != "" {
			_, listErr = c.runWhenUnlocked(ctx, "/", "forget", "--quiet", id)
		}
		err = errors.Join(err, listErr)
	}
	return err
}

// maxExpiryDelay limits how long an expired snapshot waits for others, since each removal rewrites parts of the repository.
const maxExpiryDelay = 24 * time.Hour

// findExpired returns the ids of the snapshots to remove now. Only a new backup of the same volume makes a snapshot expire,
// so the snapshots of a lost volume stay.
func findExpired(existing []Snapshot, stored []Source, keep time.Duration) (ids []string) {
	isDue := false
	for _, s := range existing {
		age := stored[0].At.Time().Sub(s.At.Time())
		isSameVolume := func(other Source) bool { return other.Volume == s.Volume && other.Identity == s.Identity }
		if keep > 0 && age > keep && slices.ContainsFunc(stored, isSameVolume) {
			ids, isDue = append(ids, s.ID), isDue || age > keep+min(keep/10, maxExpiryDelay)
		}
	}
	if !isDue {
		return nil
	}
	return ids
}

// maxRemovals keeps the command line short. The next backup removes the rest.
const maxRemovals = 1000

// removeSnapshots removes snapshots and their data. If another program is using the repository, the next backup does that.
func (c Client) removeSnapshots(ctx context.Context, ids []string) error {
	if len(ids) == 0 {
		return nil
	}
	_, err := c.runAfterUnlock(ctx, "/", append([]string{"forget", "--quiet", "--prune"}, ids[:min(len(ids), maxRemovals)]...)...)
	if err != nil && !resticSaysLocked(err) {
		return fmt.Errorf("the backup is stored, but expired snapshots stay: %w", err)
	}
	return nil
}

// Restore writes the entries of a snapshot into a folder. It does not sync them.
func (c Client) Restore(ctx context.Context, id, dir string) error {
	if !snapshotID.MatchString(id) {
		return fmt.Errorf("%q is not the id of a snapshot", id)
	}
	_, err := c.run(ctx, "/", "restore", "--no-lock", "--quiet", "--verify", "--target="+dir, id)
	return err
}
