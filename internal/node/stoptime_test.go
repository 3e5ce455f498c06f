package node

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/process/keeper/wire"
)

func TestUnitOf(t *testing.T) {
	for cgroups, want := range map[string]string{
		"0::/system.slice/selfware-node.service\n":                                              "selfware-node.service",
		"0::/system.slice/system-selfware.slice/selfware-node@b.service/selfware-1-2-3\n":       "selfware-node@b.service",
		"12:pids:/system.slice/a.service\n1:name=systemd:/system.slice/b.service\n0::/\n":       "b.service",
		"0::/user.slice/user-1000.slice/user@1000.service/app.slice/selfware-node.service\n":    "user selfware-node.service",
		"0::/user.slice/user-1000.slice/user@1000.service/app.slice/vte-spawn-7.scope\n":        "",
		"0::/user.slice/user-0.slice/session-3.scope\n":                                         "",
		"0::/system.slice/docker-4711.scope\n":                                                  "",
		"0::/\n":                                                                                "",
		"4:memory:/docker/4711\n1:name=systemd:/docker/4711\n0::/system.slice/containerd.scope": "",
		"": "",
	} {
		got, ofUser := serviceFromCgroups(cgroups)
		if ofUser {
			got = "user " + got
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", cgroups, got, want)
		}
	}
}

// TestAskSystemd: a program in the place of systemctl answers as that does.
func TestAskSystemd(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	for said, want := range map[string]time.Duration{
		"TimeoutStopUSec=1min 30s\nMainPID=7":       90 * time.Second,
		"MainPID=7\nTimeoutStopUSec=2h 500ms 3us":   2*time.Hour + 500*time.Millisecond + 3*time.Microsecond,
		"MainPID=7\nTimeoutStopUSec=1month 1w 1.5s": 2629800*time.Second + 7*24*time.Hour + 1500*time.Millisecond,
		"MainPID=7\nTimeoutStopUSec=infinity":       wire.Forever,
		"MainPID=8\nTimeoutStopUSec=1min 30s":       0, // the service of somebody else
		"MainPID=7\nTimeoutStopUSec=soon":           0,
		"MainPID=7\nTimeoutStopUSec=":               0,
		"MainPID=7":                                 0,
		"":                                          0,
	} {
		script := fmt.Sprintf("#!/bin/sh\n[ \"$*\" = 'show --property=MainPID,TimeoutStopUSec -- x.service' ] || exit 1\ncat <<E\n%s\nE\n", said)
		if err := os.WriteFile(filepath.Join(dir, "systemctl"), []byte(script), 0o755); err != nil {
			t.Fatal(err)
		}
		got, err := queryStopTimeout(t.Context(), "x.service", false, 7)
		if got != want || (err == nil) != (want != 0) {
			t.Errorf("%q: got %v, %v, want %v", said, got, err, want)
		}
	}
}
