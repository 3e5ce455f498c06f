package tree

import (
	"maps"
	"slices"
	"strings"
	"time"
)

// DefaultMaxPause is the default of Backup.MaxPause, and LongestPause its highest value.
const (
	DefaultMaxPause = 2 * time.Second
	LongestPause    = 5 * time.Minute
)

// Backup says when the volumes of a worker are copied to another node, and where the copies are stored afterwards. It
// applies to all volumes that shared volumes link with them.
type Backup struct {
	// Schedule and TimeZone are like those of a Job.
	Schedule string `json:"schedule"`
	TimeZone string `json:"time_zone,omitempty"`
	// MaxPause is how long the users of the volumes may be frozen.
	MaxPause time.Duration `json:"max_pause"`
	// To is a repository of restic, or "". The other fields need it.
	To string `json:"to,omitempty"`
	// Keep is how long the repository keeps a snapshot; 0 is for ever.
	Keep time.Duration `json:"keep,omitempty"`
	// NoCheck turns off the weekly check of the repository.
	NoCheck bool `json:"no_check,omitempty" level:"4" key:"backup.check"`
	// Env and SecretEnv are like those of a Program, for restic.
	Env       map[string]string `json:"env,omitempty"`
	SecretEnv map[string]string `json:"secret_env,omitempty"`
}

func (b *Backup) equals(other *Backup) bool {
	sameTimes := b.Schedule == other.Schedule && b.TimeZone == other.TimeZone && b.MaxPause == other.MaxPause && b.Keep == other.Keep
	sameRepository := b.To == other.To && b.NoCheck == other.NoCheck
	return sameTimes && sameRepository && maps.Equal(b.Env, other.Env) && maps.Equal(b.SecretEnv, other.SecretEnv)
}

// UsesSecrets returns the names of the secrets that restic gets, sorted. b may be nil.
func (b *Backup) UsesSecrets() []string {
	if b == nil {
		return nil
	}
	return slices.Compact(slices.Sorted(maps.Values(b.SecretEnv)))
}

// EachBackup visits the workers that have the key backup, in the order of the file.
func (s *Spec) EachBackup(visit func(path string, b *Backup)) {
	eachVolumeUser(s.Name, s.Children, func(path string, c *ChildSpec) {
		if c.Backup != nil {
			visit(path, c.Backup)
		}
	})
}

func eachVolumeUser(parent string, children []ChildSpec, visit func(path string, c *ChildSpec)) {
	for i := range children {
		if c := &children[i]; c.hasVolumes() {
			visit(parent+"/"+c.ID, c)
		} else if c.Supervisor != nil {
			eachVolumeUser(parent+"/"+c.ID, c.Children, visit)
		}
	}
}

// BackupsByVolume returns the settings that apply to each volume of the file, by the name that the file has for it. The
// value is nil for a volume without a backup.
func (s *Spec) BackupsByVolume() map[string]*Backup {
	links, ofGroup := linkVolumesOf(s), make(map[string]*Backup)
	eachVolumeUser(s.Name, s.Children, func(_ string, c *ChildSpec) {
		if c.Backup != nil {
			ofGroup[links.groupOf(c.Program.Volumes[0].Name)] = c.Backup
		}
	})
	all := make(map[string]*Backup, len(links))
	for name := range links { // order-free: each by itself
		all[name] = ofGroup[links.groupOf(name)]
	}
	return all
}

// volumeLinks leads from the name of a volume to another volume of its group. One volume of each group leads to itself.
type volumeLinks map[string]string

func linkVolumesOf(s *Spec) volumeLinks {
	links := make(volumeLinks)
	eachVolumeUser(s.Name, s.Children, func(_ string, c *ChildSpec) {
		group := links.groupOf(c.Program.Volumes[0].Name)
		for _, v := range c.Program.Volumes {
			links[links.groupOf(v.Name)] = group
		}
	})
	return links
}

// groupOf returns the volume that stands for the group of a volume. It shortens the way for the next call.
func (l volumeLinks) groupOf(name string) string {
	if next, isLinked := l[name]; isLinked && next != name {
		l[name] = l.groupOf(next)
		return l[name]
	}
	return name
}

// validateBackup checks the key backup of a child, except for what depends on a machine's time zone data.
func validateBackup(path string, c *ChildSpec) error {
	b := c.Backup
	switch {
	case b == nil:
		return nil
	case !c.hasVolumes():
		return specError("spec.backup.volumes", text(path))
	case b.Schedule == "" || len(b.Schedule) > MaxSchedule:
		return specError("spec.backup", text(path), "schedule")
	case b.MaxPause <= 0 || b.MaxPause > LongestPause:
		return specError("spec.backup", text(path), "max_pause")
	case b.Keep < 0:
		return specError("spec.backup", text(path), "keep")
	case b.To == "" && (b.Keep > 0 || len(b.Env)+len(b.SecretEnv) > 0 || c.EachNode), strings.ContainsRune(b.To, 0):
		return specError("spec.backup", text(path), "to")
	}
	for _, name := range b.UsesSecrets() {
		if CheckSecret(name) != nil || TreeName(name) != TreeName(path) {
			return specError("spec.secret.tree", text(path), plainText(name), text(TreeName(path)))
		}
	}
	return nil
}

// FindBackupConflict returns two workers that shared volumes link, and whose keys backup differ. The second is the later
// one in the file. Both are "" if there are no such workers.
func (s *Spec) FindBackupConflict() (first, second string) {
	var links volumeLinks
	firstOfGroup, byPath := make(map[string]string), make(map[string]*Backup)
	eachVolumeUser(s.Name, s.Children, func(path string, c *ChildSpec) {
		if c.Backup == nil || second != "" {
			return
		}
		if links == nil {
			links = linkVolumesOf(s)
		}
		group := links.groupOf(c.Program.Volumes[0].Name)
		if other := firstOfGroup[group]; other == "" {
			firstOfGroup[group], byPath[path] = path, c.Backup
		} else if !byPath[other].equals(c.Backup) {
			first, second = other, path
		}
	})
	return first, second
}
