package tree

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"
)

func dailyBackup() *Backup { return &Backup{Schedule: "@daily", MaxPause: DefaultMaxPause} }

// volumeUser returns a worker with shared volumes.
func volumeUser(id string, backup *Backup, volumes ...string) ChildSpec {
	c := ChildSpec{ID: id, RestartType: Permanent, Backup: backup, Program: &Program{Argv: []string{id}}}
	for _, name := range volumes {
		c.Program.Volumes = append(c.Program.Volumes, Volume{Name: name, Shared: true})
	}
	return c
}

// nestedSpec returns the tree shop, with the children below its supervisor inner.
func nestedSpec(children ...ChildSpec) Spec {
	s := Spec{Name: "shop", Strategy: OneForOne, RestartPolicy: DefaultRestartPolicy(), Children: children}
	nest(&s)
	return s
}

// checkSpec fails the test unless the error of Validate contains want, or there is no error and want is empty.
func checkSpec(t *testing.T, s Spec, want string) {
	t.Helper()
	if err := s.Validate(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestValidateBackup(t *testing.T) {
	variable := func(value string) map[string]string { return map[string]string{"KEY": value} }
	for name, c := range map[string]struct {
		want   string
		change func(*ChildSpec, *Backup)
	}{
		"defaults":       {"", func(*ChildSpec, *Backup) {}},
		"upper limits":   {"", func(_ *ChildSpec, b *Backup) { b.Schedule, b.MaxPause = strings.Repeat("x", MaxSchedule), LongestPause }},
		"shortest pause": {"", func(_ *ChildSpec, b *Backup) { b.MaxPause = 1 }},
		"repository": {"", func(c *ChildSpec, b *Backup) {
			b.To, b.Keep, b.SecretEnv, c.EachNode = "/r", time.Hour, variable("shop/key"), true
		}},
		"no volumes":          {"no volumes", func(c *ChildSpec, _ *Backup) { c.Program.Volumes = nil }},
		"no schedule":         {"backup.schedule", func(_ *ChildSpec, b *Backup) { b.Schedule = "" }},
		"long schedule":       {"backup.schedule", func(_ *ChildSpec, b *Backup) { b.Schedule = strings.Repeat("x", MaxSchedule+1) }},
		"no pause":            {"backup.max_pause", func(_ *ChildSpec, b *Backup) { b.MaxPause = 0 }},
		"long pause":          {"backup.max_pause", func(_ *ChildSpec, b *Backup) { b.MaxPause = LongestPause + 1 }},
		"negative keep":       {"backup.keep", func(_ *ChildSpec, b *Backup) { b.Keep = -1 }},
		"only keep":           {"backup.to", func(_ *ChildSpec, b *Backup) { b.Keep = 1 }},
		"only env":            {"backup.to", func(_ *ChildSpec, b *Backup) { b.Env = variable("1") }},
		"only a secret":       {"backup.to", func(_ *ChildSpec, b *Backup) { b.SecretEnv = variable("shop/key") }},
		"only each_node":      {"backup.to", func(c *ChildSpec, _ *Backup) { c.EachNode = true }},
		"zero byte":           {"backup.to", func(_ *ChildSpec, b *Backup) { b.To = "/r\x00" }},
		"bad name of secret":  {"does not belong", func(_ *ChildSpec, b *Backup) { b.To, b.SecretEnv = "/r", variable("shop/a b") }},
		"another tree's name": {"does not belong", func(_ *ChildSpec, b *Backup) { b.To, b.SecretEnv = "/r", variable("blog/key") }},
	} {
		t.Run(name, func(t *testing.T) {
			checkWorker(t, c.want, func(w *ChildSpec) {
				w.Program.Volumes, w.Backup = []Volume{{Name: "data"}}, dailyBackup()
				c.change(w, w.Backup)
			})
		})
	}
}

func TestBackupAppliesToLinkedVolumes(t *testing.T) {
	first, second := dailyBackup(), &Backup{Schedule: "@hourly", MaxPause: time.Second}
	s := nestedSpec(
		volumeUser("plain", nil), volumeUser("a", first, "a"), volumeUser("b", nil, "b", "c"), volumeUser("link", nil, "d", "c", "a"),
		volumeUser("other", second, "e"), volumeUser("none", nil, "f"),
	)
	checkSpec(t, s, "")
	if got, want := s.BackupsByVolume(), map[string]*Backup{"a": first, "b": first, "c": first, "d": first, "e": second, "f": nil}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	var paths []string
	s.EachBackup(func(path string, _ *Backup) { paths = append(paths, path) })
	if !slices.Equal(paths, []string{"shop/inner/a", "shop/inner/other"}) {
		t.Errorf("the workers with a backup are %v", paths)
	}
}

func TestLinkedBackupsMustBeEqual(t *testing.T) {
	const conflict = "shop/inner/c: it shares volumes with shop/inner/a"
	for name, change := range map[string]func(*Backup){
		"schedule":   func(b *Backup) { b.Schedule = "@hourly" },
		"time zone":  func(b *Backup) { b.TimeZone = "UTC" },
		"max_pause":  func(b *Backup) { b.MaxPause++ },
		"keep":       func(b *Backup) { b.Keep++ },
		"to":         func(b *Backup) { b.To = "/other" },
		"env":        func(b *Backup) { b.Env = map[string]string{"KEY": "1"} },
		"secret env": func(b *Backup) { b.SecretEnv = map[string]string{"KEY": "shop/key"} },
	} {
		t.Run(name, func(t *testing.T) {
			same := Backup{Schedule: "@daily", MaxPause: time.Second, To: "/r"}
			other := same
			s := nestedSpec(volumeUser("a", &same, "x"), volumeUser("b", nil, "x", "y"), volumeUser("c", &other, "y"), volumeUser("d", &other, "y"))
			checkSpec(t, s, "")
			change(&other)
			checkSpec(t, s, conflict)
		})
	}
}

func TestSecretsOfABackup(t *testing.T) {
	b := &Backup{SecretEnv: map[string]string{"A": "shop/z", "B": "shop/a", "C": "shop/z"}}
	if got := b.UsesSecrets(); !slices.Equal(got, []string{"shop/a", "shop/z"}) {
		t.Errorf("got %v", got)
	}
	if got := (*Backup)(nil).UsesSecrets(); got != nil {
		t.Errorf("a missing backup uses %v", got)
	}
}
