package restic

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// installResticWithoutRepository installs a restic that finds no repository, and fails with "init was run" to create one.
func installResticWithoutRepository(t *testing.T) {
	installFakeProgram(t, "restic", `[ "$1" = init ] || exit 10; echo "Fatal: init was run" >&2; exit 1`)
}

// checkCreation checks that a new repository is refused with an error that has a text, or is created if that is "".
func checkCreation(t *testing.T, c Client, refusal string) {
	t.Helper()
	c.MayBeMissing = true
	_, storeErr := c.Store(t.Context(), nil)
	_, listErr := c.List(t.Context(), "shop")
	if refusal != "" {
		requireError(t, storeErr, refusal)
		requireError(t, listErr, refusal)
		return
	}
	requireError(t, storeErr, "init was run")
	if listErr != nil {
		t.Errorf("%s cannot be listed: %v", c.Address, listErr)
	}
}

func TestRepositoryIsCreatedOnlyIfItsParentExists(t *testing.T) {
	installResticWithoutRepository(t)
	mount := t.TempDir()
	if err := os.Symlink("unmounted", filepath.Join(mount, "link")); err != nil {
		t.Fatal(err)
	}
	for address, refusal := range map[string]string{
		mount + "/shop":                     "",
		mount + "/shop/":                    "",
		"local:" + mount + "/shop":          "",
		"rest:http://localhost/backups/a/b": "",
		mount + "/backups/shop":             mount + "/backups does not exist",
		"local:" + mount + "/backups/shop/": mount + "/backups does not exist",
		mount + "/link/shop":                mount + "/link does not exist",
	} {
		checkCreation(t, Client{Address: address}, refusal)
	}
}

func TestParentOfARepositoryOnAnSFTPServer(t *testing.T) {
	const (
		version    = `printf '\0\0\0\5\2\0\0\0\3'; `
		attributes = `printf '\0\0\0\11\151\0\0\0\1\0\0\0\0'; `
		missing    = `printf '\0\0\0\11\145\0\0\0\1\0\0\0\2'; `
		denied     = `printf '\0\0\0\11\145\0\0\0\1\0\0\0\3'; `
	)
	installResticWithoutRepository(t)
	for _, c := range []struct{ address, flags, script, args, refusal string }{
		{"sftp:ann@localhost:backups/shop", "", version + attributes, "-s -- ann@localhost sftp", ""},
		{"sftp:localhost:/mnt/backups/shop/", "", version + missing, "-s -- localhost sftp", "folder /mnt/backups does not exist on the server"},
		{"sftp://localhost:2222//mnt/shop", "-o sftp.args='-i key'", version + missing, "-i key -s -p 2222 -- localhost sftp", "folder /mnt does not exist"},
		{"sftp://localhost/a/shop", "--option='sftp.command=ssh own'", version + missing, "own", "folder a does not exist"},
		{"sftp:localhost:a/shop", "", version + denied, "sftp", "SFTP status 3"},
		{"sftp:localhost:a/shop", "", "echo welcome; ", "sftp", "not valid SFTP"},
		{"sftp:localhost:a/shop", "", "echo refused >&2; exit 255; ", "sftp", "has not answered: refused"},
	} {
		seen := filepath.Join(t.TempDir(), "seen")
		installFakeProgram(t, "ssh", `echo "$@" >`+seen+"; "+c.script+"exec sleep 1000")
		checkCreation(t, Client{Address: c.address, Env: []string{"RESTIC_FLAGS=" + c.flags}}, c.refusal)
		if args, _ := os.ReadFile(seen); !strings.HasSuffix(string(args), c.args+"\n") {
			t.Errorf("%s: ssh got %q, want %q", c.address, args, c.args)
		}
	}
}

func TestHungSFTPServerIsGivenUp(t *testing.T) {
	installFakeProgram(t, "ssh", "exec sleep 1000")
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	requireError(t, Client{Address: "sftp:localhost:a/shop"}.checkParentFolder(ctx), "cannot check the folder a on the server")
}
