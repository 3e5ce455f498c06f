package upload

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/spec"
)

func elfHeader(machine byte) string {
	head := make([]byte, 64)
	copy(head, "\x7fELF\x02\x01")
	head[18] = machine
	return string(head)
}

func buildFolder(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	errs := []error{
		os.MkdirAll(filepath.Join(dir, "build/bin"), 0o755), os.Symlink("bin", filepath.Join(dir, "build/link")),
		os.WriteFile(filepath.Join(dir, "build/plain"), []byte("x"), 0o644),
	}
	for name, text := range map[string]string{
		"bin/script": "#!/bin/sh\n", "x86": elfHeader(62), "arm": elfHeader(183), "mac": "\xcf\xfa\xed\xfe" + elfHeader(0), "empty": "",
		"ignored": "#!/bin/sh\n", ".selfwareignore": "ignored\n",
	} {
		errs = append(errs, os.WriteFile(filepath.Join(dir, "build", name), []byte(text), 0o755))
	}
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestWarningsAboutPrograms(t *testing.T) {
	path := filepath.Join(buildFolder(t), "shop.yaml")
	for keys, want := range map[string]string{
		"files: build, run: bin/script":                    "",
		"files: build, run: ./script, dir: bin":            "",
		"files: build, run: link/script":                   "",
		"files: build, run: /bin/sh":                       "",
		"files: build, run: python3 x.py":                  "",
		"files: build, run: ./x86, needs: {a: b}":          "",
		"files: {amd64: build}, run: ./x86, needs: {a: b}": "",
		"files: build/bin/script, run: ./script":           "",
		"files: build/plain, run: ./plain":                 "is not executable",
		"files: build/mac, run: ./mac":                     "is built for macOS",
		"files: build/mac, run: ./other":                   "is not in build/mac",
		"files: build, run: ./ignored":                     "or it is ignored",
		"files: build, run: ./script":                      `the program "script" is not in build`,
		"files: build, run: ../x":                          `the program "../x" is not in build`,
		"files: build, run: [$(FILES)/gone], dir: bin":     `the program "gone" is not in build`,
		"files: build, run: sh, dir: lib":                  `dir "lib" is not in build`,
		"files: build, dir: plain, run: sleep":             "is not a folder",
		"files: build, run: ./plain":                       "is not executable",
		"files: build, run: plain":                         `write "./plain"`,
		"files: build, run: ./bin":                         "is a folder",
		"files: build, run: ./empty":                       "is empty",
		"files: build, run: ./mac":                         "is built for macOS",
		"files: build, run: ./x86":                         "is built for amd64, so it cannot run on n2 (arm64)",
		"files: {amd64: build, arm64: build}, run: ./arm":  "is built for arm64, but files lists it for amd64",
		"files: {amd64: build}, run: ./x86":                "no folder for the architecture of n2 (arm64)",
	} {
		parsed, err := spec.Parse(path, []byte("name: shop\nchildren: [{id: a, "+keys+"}]"))
		if err != nil {
			t.Fatal(err)
		}
		file := &treeFile{Path: path, spec: parsed, uses: appendUses(nil, "shop", parsed.Children)}
		file.cluster = fileapi.TreeFiles{Architectures: map[string]string{"n1": "amd64", "n2": "arm64"}}
		local := LocalWarnings(t.Context(), path, parsed)
		var got []string
		d := newDeploy(nil, Options{Progress: func(string) {}, Warn: func(_, warning string) { got = append(got, warning) }})
		if err := errors.Join(d.resolveTree(t.Context(), file), d.Close()); err != nil {
			t.Fatal(err)
		}
		if len(got) != min(len(want), 1) || !strings.Contains(strings.Join(got, ""), want) {
			t.Errorf("%s: got %q, want %q", keys, got, want)
		}
		if needsCluster := strings.Contains(want, "n2"); !needsCluster && !slices.Equal(local, got) {
			t.Errorf("%s: validate warns %q, but apply warns %q", keys, local, got)
		}
	}
}
