package upload

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/wire/layout"
	"github.com/selfware/selfware/spec"
)

// writeEnvFolder makes a folder app the only one in the working directory. It has an env file, and a link to that.
func writeEnvFolder(t *testing.T, ignored string) {
	t.Chdir(t.TempDir())
	errs := []error{os.MkdirAll("app/conf", 0o755), os.Symlink("../.env", "app/conf/link")}
	for name, text := range map[string]string{".env": "A=1\n", "conf/settings": "A=1\n", ".selfwareignore": ignored} {
		errs = append(errs, os.WriteFile(filepath.Join("app", name), []byte(text), 0o644))
	}
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func TestEnvFileMustBeShipped(t *testing.T) {
	inImage := "image: '" + imageArchive(t, layout.Config{Cmd: []string{"/bin/app"}}) + "', "
	writeEnvFolder(t, "/.env\n")
	const onMachine = "files: app, run: sleep 1, "
	for keys, isRefused := range map[string]bool{
		onMachine + "env_file: .env":                                        true,
		onMachine + "env_file: [conf/settings, ./conf/none]":                true,
		onMachine + "env_file: ../.env, dir: conf":                          true,
		onMachine + "env_file: conf/link":                                   true,
		onMachine + "env_file: .env, before_start: 'true', scratch: [tmp]":  true,
		onMachine + "env_file: tmp/env, scratch: [tmp]":                     true,
		inImage + "env_file: /srv/.env, mounts: {/srv: app}":                true,
		onMachine + "env_file: -.env":                                       false,
		onMachine + "env_file: settings, dir: conf":                         false,
		onMachine + "env_file: /etc/app.env":                                false,
		onMachine + "env_file: data/env, volumes: {d: data}":                false,
		onMachine + "env_file: tmp/env, before_start: 'true', scratch: tmp": false,
		inImage + "env_file: /etc/env, mounts: {/srv: app}":                 false,
		inImage + "env_file: /env, mounts: {/env: app/conf/settings}":       false,
	} {
		const refusal = "is not in app, or it is ignored"
		_, got := resolveChild(t, keys, oneNode(), "")
		if strings.Contains(got, refusal) != isRefused || !isRefused && strings.Contains(got, "cannot") {
			t.Errorf("%s: apply says %q", keys, got)
		}
		parsed, err := spec.Parse("", []byte("name: shop\nchildren: [{id: a, "+keys+"}]"))
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(LocalWarnings(t.Context(), "", parsed), "\n"); strings.Contains(got, refusal) != isRefused {
			t.Errorf("%s: validate says %q", keys, got)
		}
	}
}

func TestRefusalOfPrivateFileSaysThatEnvFileNeedsIt(t *testing.T) {
	writeEnvFolder(t, "")
	for name, isNeeded := range map[string]bool{".env": true, "conf/link": true, "-.env": false, "conf/settings": false} {
		_, got := resolveChild(t, "files: app, run: sleep 1, env_file: "+name, oneNode(), "")
		if strings.Contains(got, "`env_file` needs /.env") != isNeeded || strings.Contains(got, "`/.env` leaves the file out") == isNeeded {
			t.Errorf("%s: apply says %q", name, got)
		}
	}
}
