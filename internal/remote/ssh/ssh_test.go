package ssh

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/need"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]Host{
		"web1":                      {name: "web1"},
		"ssh://root@web_1.test:22/": {"root", "web_1.test", "22"},
		"ann@corp.test@192.0.2.1":   {user: "ann@corp.test", name: "192.0.2.1"},
		"root@2001:db8::22":         {user: "root", name: "2001:db8::22"},
		"ssh://[2001:db8::1]":       {name: "2001:db8::1"},
		"root@[fe80::1%eth0]:2222":  {"root", "fe80::1%eth0", "2222"},
	} {
		got, err := Parse(text)
		again, _ := Parse(got.String())
		if err != nil || got != want || again != want {
			t.Errorf("%s: got %#v, then %#v: %v", text, got, again, err)
		}
	}
	for _, text := range []string{
		"", "ssh://", "-V", "ssh://-V", "root@-V", "-l@a", "[-V]:22", "@a", "a@", "a b", "a;b", "$(b)", "`b`@a", "a\n", "a%h",
		"a:", "a:0", "a:65536", "a:-1", "ann:secret@a", "ssh://a/path", "http://a", "fe80::1%$(b)", "[::1", strings.Repeat("a", 256),
	} {
		if h, err := Parse(text); err == nil {
			t.Errorf("%q is accepted as %#v", text, h)
		}
	}
}

// fakeSSH replaces ssh with a script, in which $remote is the remote command.
func fakeSSH(t *testing.T, script string) Host {
	configs.Clear()
	dir := t.TempDir()
	text := `#!/bin/sh
case "$*" in *"-O stop"*) exit;; -G*) echo "$CONFIG"; exit;; esac
for remote; do :; done
` + script
	if err := os.WriteFile(filepath.Join(dir, "ssh"), []byte(text), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	return Host{name: "web1"}
}

func TestRunKeepsArgumentsAndDropsBanner(t *testing.T) {
	args := []string{"", "a b", "it's", `\'\\`, "$(echo x)", "`echo x`", "; echo x", "-n", "*", "a\nb\n", "!1", `\c\n%s.`}
	for _, shell := range []string{"sh", "bash", "tcsh", "fish", "zsh"} {
		t.Run(shell, func(t *testing.T) {
			if shell != "sh" && shell != "bash" {
				need.TestAll(t)
			}
			need.Program(t, shell)
			h := fakeSSH(t, `printf Welcome; exec `+shell+` -c "$remote"`)
			out, err := h.Run(t.Context(), Command{Script: `printf '%s|' "$@"; cat`, Args: args, Stdin: strings.NewReader("input")})
			if want := strings.Join(args, "|") + "|input"; out != want || err != nil {
				t.Errorf("got %q, want %q: %v", out, want, err)
			}
		})
	}
	if line := (Command{Args: args}).shellLine(); strings.ContainsAny(line, "!\n") {
		t.Errorf("tcsh cannot read %s", line)
	}
}

func TestConnectTimeoutFollowsTheConfiguration(t *testing.T) {
	for config, want := range map[string]string{"connecttimeout none": "8", "connecttimeout 45": "45", "proxyjump gate": "20"} {
		t.Setenv("CONFIG", config)
		_, err := fakeSSH(t, `echo "$@" >&2; exit 255`).Dial(t.Context())
		if err == nil || !strings.Contains(err.Error(), "ConnectTimeout="+want+" ") {
			t.Errorf("%s: %v", config, err)
		}
	}
}

func TestRunReportsFailures(t *testing.T) {
	for script, want := range map[string]string{
		`printf 'no\033[2J route\r\n' >&2; exit 255`:       "web1: no [2J route",
		`echo Log in as admin`:                             "was not run",
		`echo Log in as admin; exit 142`:                   "another command\nLog in as admin",
		`echo ` + sudoMarker + `; exit 1`:                  "cannot become root",
		`echo Host key verification failed. >&2; exit 255`: "Connect once with ssh",
	} {
		if _, err := fakeSSH(t, script).Run(t.Context(), Command{Script: "true", Root: true}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", script, err, want)
		}
	}
	h := fakeSSH(t, "exec sleep 60")
	if _, err := h.Run(t.Context(), Command{Timeout: 20 * time.Millisecond}); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a command that hangs: %v", err)
	}
	t.Setenv("PATH", "")
	if _, err := h.Run(t.Context(), Command{}); err == nil || !strings.Contains(err.Error(), "install the OpenSSH client") {
		t.Errorf("without ssh: %v", err)
	}
}

func TestTunnelSkipsBannerAndOutlivesItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	conn, err := fakeSSH(t, "printf 'Welcome"+greeting+"first '; exec head -n 1").Dial(ctx)
	cancel()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	io.WriteString(conn, "second\n")
	if got, err := io.ReadAll(conn); string(got) != "first second\n" || err != nil {
		t.Errorf("got %q: %v", got, err)
	}
}

func TestDialReportsFailures(t *testing.T) {
	for script, want := range map[string]string{
		`echo 'unknown command "__dial"' >&2; exit 2`: "version 0.4 or older",
		`echo Permission denied >&2; exit 255`:        "Permission denied",
		`echo Log in as admin`:                        "was not run",
		`exec yes`:                                    "was not run",
	} {
		if _, err := fakeSSH(t, script).Dial(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", script, err, want)
		}
	}
	if _, err := fakeSSH(t, "exec sleep 60").openTunnel(t.Context(), false, 20*time.Millisecond); err == nil || !strings.Contains(err.Error(), "no answer") {
		t.Errorf("a machine that hangs: %v", err)
	}
}

func TestSharedConnectionsNeedAPrivateFolder(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := errors.Join(os.Mkdir("open", 0o700), os.Chmod("open", 0o777), os.Mkdir("own", 0o700), os.Symlink("own", "link")); err != nil {
		t.Fatal(err)
	}
	for dir, want := range map[string]bool{"new": true, "own": true, "open": false, "link": false, "missing/new": false} {
		if got := makePrivateFolder(dir); got != want {
			t.Errorf("%s: got %v", dir, got)
		}
	}
}
