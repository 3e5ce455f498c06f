package restic

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/tree"
)

// Snapshot is one volume of a backup.
type Snapshot struct {
	ID     string `json:"id"`
	Volume string `json:"volume"`
	// Identity is the same for all snapshots of a volume, and differs for any other volume with that name, in any cluster.
	Identity string `json:"identity"`
	// Backup and At are the same for the volumes that were copied at one instant. Volumes is their number, and Bytes their
	// size. Backup alone is not unique, because numbers repeat after the machines were put back to snapshots.
	Backup  string        `json:"backup"`
	Volumes int           `json:"volumes"`
	Bytes   int64         `json:"bytes"`
	At      tree.WallTime `json:"at"`
	// erased names the volumes whose snapshots were taken out of the backup, with spaces between them. Tagging them has given
	// the snapshot a new ID, so FirstID keeps its name the same.
	erased  string
	FirstID string `json:"first_id,omitempty"`
}

// shortIDLength is how much of the id of a snapshot restic shows.
const shortIDLength = 8

// Name returns the name by which an operator restores the snapshot, such as shop/pgdata@3f2a9c1d.
func (s Snapshot) Name() string {
	id := cmp.Or(s.FirstID, s.ID)
	return s.Volume + "@" + id[:min(len(id), shortIDLength)]
}

func (s Snapshot) isOfBackup(other Snapshot) bool {
	return s.Backup == other.Backup && s.At == other.At
}

func (s Snapshot) isDuplicateOf(other Snapshot) bool {
	return s.isOfBackup(other) && s.Volume == other.Volume
}

// VolumeIdentity returns the Identity for the fields ID and Created of an fsm.Volume.
func VolumeIdentity(clusterID string, id uint64, created tree.WallTime) string {
	if created == 0 {
		return NameInCluster(clusterID, id)
	}
	return fmt.Sprintf("%s-%d", NameInCluster(clusterID, id), created)
}

// SplitIdentity is the reverse of VolumeIdentity.
func (s Snapshot) SplitIdentity() (clusterID string, id uint64, created tree.WallTime) {
	clusterID = s.Backup[:max(0, strings.LastIndexByte(s.Backup, '-'))]
	_, _ = fmt.Sscanf(strings.TrimPrefix(s.Identity, clusterID), "-%d-%d", &id, &created) // created may be missing
	return clusterID, id, created
}

// NameInCluster returns the Backup for the number of a backup.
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
		values[name] = cmp.Or(values[name], value) // the user's own tags come later, and may have the same names
	}
	s := Snapshot{ID: id, Volume: values["volume"], Identity: values["identity"], Backup: values["backup"]}
	s.Volumes, _ = strconv.Atoi(values["volumes"])
	s.Bytes, _ = strconv.ParseInt(values["bytes"], 10, 64)
	at, _ := strconv.ParseInt(values["at"], 10, 64)
	s.At = tree.WallTime(at)
	isOfTree := tree.ValidVolumeName(s.Volume) && tree.TreeName(s.Volume) == treeName
	return s, isOfTree && snapshotID.MatchString(id) && s.Identity != "" && s.Backup != "" && at > 0
}

// listAll returns the snapshots of a tree, the oldest first. It may return them together with an UnreadableError.
func (c Client) listAll(ctx context.Context, treeName string, p patience) (all []Snapshot, err error) {
	listed, err := c.listSnapshots(ctx, treeTag(treeName), p)
	for _, l := range listed {
		if s, isOurs := parseSnapshot(treeName, l.ID, l.Tags); isOurs {
			s.readErasedTags(l)
			all = append(all, s)
		}
	}
	slices.SortStableFunc(all, func(a, b Snapshot) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Backup, b.Backup), cmp.Compare(a.Volume, b.Volume))
	})
	return all, err
}

// List returns the complete backups of a tree, the oldest first. Each has one snapshot for each volume, sorted by volume.
// It may return them together with an UnreadableError.
func (c Client) List(ctx context.Context, treeName string) ([][]Snapshot, error) {
	all, err := c.listAll(ctx, treeName, shortPatience)
	if resticSaysNoRepository(err) {
		if err := c.checkParentFolder(ctx); err != nil { // a disk that is not mounted may have backups
			return nil, err
		}
		if c.MayBeMissing {
			return nil, nil
		}
		return nil, fmt.Errorf("it is missing, or does not exist until the first backup creates it (%w)", err)
	}
	return completeBackups(all), err
}

// completeBackups groups the result of listAll by backup, and leaves out the backups that lack a volume which was not erased.
func completeBackups(all []Snapshot) (backups [][]Snapshot) {
	for _, backup := range groupByBackup(all) {
		if len(listVolumesOfBackup(backup)) == backup[0].Volumes {
			backups = append(backups, slices.CompactFunc(slices.Clone(backup), Snapshot.isDuplicateOf))
		}
	}
	return backups
}

// groupByBackup splits the result of listAll.
func groupByBackup(all []Snapshot) (backups [][]Snapshot) {
	for len(all) > 0 {
		count := 1
		for count < len(all) && all[count].isOfBackup(all[0]) {
			count++
		}
		backups, all = append(backups, all[:count:count]), all[count:]
	}
	return backups
}
