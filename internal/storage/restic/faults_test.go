package restic

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/restserver"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/internal/wire/repostate"
)

func TestErrorsQuoteTheirReason(t *testing.T) {
	const question = "\n" + askForRepository + "?\n/srv/not-found\n"
	for _, c := range []struct {
		printed, want string
		isMissing     bool
	}{
		{"subprocess ssh: Host key verification failed.\r\nFatal: no sftp session\n", "ssh: Host key verification failed.; no sftp session", false},
		{"blob not removed: 403\nmain.run\n\t/src/main.go:9\nruntime.goexit\n\t/src/asm.s:15\n", "blob not removed: 403", false},
		{`{"message_type":"exit_error","code":12,"message":"Fatal: wrong password"}`, "wrong password", false},
		{"Stat(<config/>) returned error, retrying after 1s: down\nStat(<config/>) returned error, retrying after 2.5s: down\n", "Stat(<config/>): down", false},
		{"Fatal: unable to open config file: connection refused" + question, "unable to open config file: connection refused", false},
		{"Fatal: unable to open config file: The Access Key Id you provided does not exist" + question, "does not exist", false},
		{"Fatal: unable to open config file: The specified key does not exist." + question, "does not exist.", true},
	} {
		f := Client{}.newFailure("restic", (&errorOutput{text: []byte(c.printed)}).String(), 1)
		if !strings.HasSuffix(f.Error(), " "+c.want) || resticSaysNoRepository(f) != c.isMissing {
			t.Errorf("%q gives %q, and the repository is missing: %t", c.printed, f, resticSaysNoRepository(f))
		}
	}
}

func TestOnlyLackOfWorkIsAStall(t *testing.T) {
	for perSample, want := range map[work]time.Duration{{1000, clockTick}: transferPatience.limit, {bytes: 15_000}: 0, {cpu: time.Second}: 0} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), day)
			defer cancel()
			var total work
			got := transferPatience.waitForStall(ctx, func() (work, bool) {
				total = work{total.bytes + perSample.bytes, total.cpu + perSample.cpu}
				return total, true
			})
			if got != want {
				t.Errorf("with %+v in each sample, the stall is %v", perSample, got)
			}
		})
	}
}

func requireError(t *testing.T, err error, want string) {
	t.Helper()
	t.Log(err)
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want an error with %q", err, want)
	}
}

func TestHungResticIsEnded(t *testing.T) {
	installFakeProgram(t, "restic", "exec sleep 1000")
	_, err := Client{}.run(t.Context(), call{args: []string{"backup"}, patience: patience{50 * time.Millisecond, transferPatience.work}})
	requireError(t, err, "without progress")
}

func TestFlagsAndLoginArePassed(t *testing.T) {
	installFakeProgram(t, "restic", `printf '%s|' "$RESTIC_REPOSITORY" "$@"`)
	env := []string{`RESTIC_FLAGS=-o a='b c' --limit-upload 9`, "RESTIC_REST_USERNAME=ann", "RESTIC_REST_PASSWORD=a/b"}
	out, err := Client{Address: "rest:http://localhost/", Env: env}.run(t.Context(), forgetCall())
	if got := string(out.stdout); got != "rest:http://ann:a%2Fb@localhost/|forget|-o|a=b c|--limit-upload|9|--quiet|" {
		t.Errorf("got %s (%v)", got, err)
	}
}

// newClient returns a client for the real restic.
func newClient(t *testing.T, address string) Client {
	need.TestAll(t)
	need.Program(t, "restic")
	repository := plan.Repository{Address: address, Keep: 14 * day, Env: []string{"RESTIC_PASSWORD=x"}}
	return Client{Repository: repository, CacheDir: t.TempDir(), AliasDir: t.TempDir(), CheckRoom: func(int64) error { return nil }}
}

func mustStore(t *testing.T, c Client, source Source) repostate.State {
	t.Helper()
	found, err := c.Store(t.Context(), []Source{source})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestSSHGetsItsFilesAndGivesItsReason(t *testing.T) {
	c, seen := newClient(t, "sftp://ann@localhost:2222//srv"), filepath.Join(t.TempDir(), "seen")
	installFakeProgram(t, "ssh", `for a; do case $a in *File=*) cat "${a#*=}";; /proc/*) echo refused >>"$a";; -[oE]|*=*) ;; *) echo "$a";; esac; done >`+seen)
	c.SecretEnv = [][]byte{[]byte("SSH_KEY=key"), []byte("SSH_KNOWN_HOSTS=host\r\n")}
	_, err := c.List(t.Context(), "shop")
	requireError(t, err, "refused")
	if got, _ := os.ReadFile(seen); string(got) != "key\nhost\n-s\n-p\n2222\n--\nann@localhost\nsftp\n" {
		t.Errorf("ssh got %q (%v)", got, err)
	}
}

func TestHolesAndOddLinksAreRestored(t *testing.T) {
	c, source, dir := newClient(t, t.TempDir()), newSource(t, snapshotAt(0, "new"), "rows"), t.TempDir()
	rows := source.Dir + "/data/rows"
	if err := errors.Join(os.Truncate(rows, 32<<20+1), os.Chtimes(rows, noon, noon), os.Symlink("caf\xe9", source.Dir+"/data/link")); err != nil {
		t.Fatal(err)
	}
	mustStore(t, c, source)
	backups, err := c.List(t.Context(), "shop")
	if err != nil {
		t.Fatal(err)
	}
	var st syscall.Stat_t
	err = errors.Join(c.Restore(t.Context(), backups[0][0].ID, dir), syscall.Stat(dir+"/data/rows", &st))
	if err != nil || st.Size != 32<<20+1 || st.Blocks*512 > 1<<20 || st.Mtim.Nano() != noon.UnixNano() {
		t.Errorf("the file is %+v (%v)", st, err)
	}
	target, _ := os.Readlink(dir + "/data/link")
	if content, _ := os.ReadFile(dir + "/data/rows"); target != "caf\xe9" || strings.TrimRight(string(content), "\x00") != "rows" {
		t.Errorf("the link leads to %q, and the file begins with %.8q", target, content)
	}
}

func TestAppendOnlyServerExpiresByItself(t *testing.T) {
	server := restserver.Start(t, "127.0.0.1")
	c := newClient(t, server.Address)
	server.Set(restserver.AppendOnly)
	var found repostate.State
	for i := minKept + 1; i >= 0; i-- {
		found = mustStore(t, c, newSource(t, snapshotAt(time.Duration(i)*20*day, "new"), "rows"))
	}
	if !found.IsAppendOnly || !strings.Contains(found.NotExpired, "403") {
		t.Errorf("found %+v", found)
	}
	server.Set(restserver.None)
	_, forgetErr := c.run(t.Context(), forgetCall("--keep-last=1"))
	if backups, err := c.List(t.Context(), "shop"); len(backups) != 1 {
		t.Errorf("restic's own policy has left %d backups (%v, %v)", len(backups), forgetErr, err)
	}
}

func TestFaultsOfTheServer(t *testing.T) {
	server := restserver.Start(t, "127.0.0.1")
	c, source := newClient(t, server.Address), newSource(t, snapshotAt(day, "new"), "rows")
	c.Task.CheckPart = 1
	found := mustStore(t, c, source)
	backups, err := c.List(t.Context(), "shop")
	if err != nil || found.Check != (repostate.Check{Part: 1}) {
		t.Fatalf("found %+v (%v)", found, err)
	}
	c.Task.ID = found.ID
	for fault, want := range map[restserver.Fault]string{restserver.Full: "507", restserver.Missing: "has no repository", restserver.Unauthorized: "401"} {
		server.Set(fault)
		_, err := c.Store(t.Context(), []Source{newSource(t, snapshotAt(0, "new"), "more")})
		requireError(t, err, want)
	}
	for _, fault := range []restserver.Fault{restserver.Damaged, restserver.LostData} {
		server.Set(fault)
		if check := c.check(t.Context(), repostate.AllParts); !check.IsDamaged {
			t.Errorf("with the fault %d, the check is %+v", fault, check)
		}
		requireError(t, c.Restore(t.Context(), backups[0][0].ID, t.TempDir()), "restic restore")
	}
	server.Set(restserver.None)
	server.Put("/snapshots/"+strings.Repeat("a", 64), make([]byte, 100))
	backups, err = c.List(t.Context(), "shop")
	if _, is := errors.AsType[UnreadableError](err); !is || len(backups) != 1 {
		t.Errorf("with an unreadable snapshot, the list is %v (%v)", backups, err)
	}
}

func TestFlagsCannotLeaveOutTheVolume(t *testing.T) {
	c, source := newClient(t, t.TempDir()), newSource(t, snapshotAt(0, "new"), "rows")
	source.Entries = append(source.Entries, "owners")
	if err := os.WriteFile(filepath.Join(source.Dir, "owners"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for flags, want := range map[string]string{"--dry-run": "no snapshot", "--exclude data": `lacks "data"`, "--exclude data/*": `lacks "data"`} {
		c.Env = append(c.Env[:1], backupFlagsVariable+"="+flags)
		_, err := c.Store(t.Context(), []Source{source})
		requireError(t, err, want)
	}
	if backups, err := c.List(t.Context(), "shop"); err != nil || len(backups) > 0 {
		t.Errorf("the list is %v (%v)", backups, err)
	}
	// The volume may have nothing but an excluded file so far, and the flags may list what is to be stored.
	for _, flags := range []string{"--exclude data/cache", "--exclude data/rows", "--exclude data/* --exclude !data/rows"} {
		c.Env = append(c.Env[:1], backupFlagsVariable+"="+flags)
		source.At++
		mustStore(t, c, source)
	}
}
