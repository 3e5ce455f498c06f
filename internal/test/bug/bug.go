package bug

import (
	"embed"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/test/patch"
)

//go:embed seeds/*.diff
var seeds embed.FS

// Variable is the environment variable that names the bug of a process. OfTests is that of
// internal/test/systemdtest: for each test the bug that its machines have, as TEST=BUG,TEST=BUG.
const (
	Variable = "SELFWARE_BUG"
	OfTests  = "SELFWARE_SYSTEMD_BUGS"
)

// Ready is what such a test says when it begins: before that, no failure is due to its bug.
func Ready(name string) string { return "the machines are ready, with the bug " + name }

// switchSource is in each package with seeded bugs.
const switchSource = `package %s

import (
	"cmp"
	"os"
)

// builtInBug is set by the linker.
var builtInBug string

var seededBug = cmp.Or(builtInBug, os.Getenv("` + Variable + `"))

func seeded(bug string) bool { return bug == seededBug }
`

var named = regexp.MustCompile(`seeded\("([^"]+)"\)`)

// Seeded lists the names of all bugs.
func Seeded() (names []string, err error) {
	err = read(func(diff string) error {
		for _, m := range named.FindAllStringSubmatch(diff, -1) {
			names = append(names, m[1])
		}
		return nil
	})
	return names, err
}

// Overlay writes the module's files with the bugs in them into dir, and gives the file for go
// build -overlay.
func Overlay(module, dir string) (string, error) {
	var patches []patch.Patch
	err := read(func(diff string) error {
		some, err := patch.Parse(diff)
		patches = append(patches, some...)
		return err
	})
	if err != nil {
		return "", err
	}
	switches := make(map[string]string)
	for _, p := range patches {
		folder := path.Dir(p.File())
		name := path.Base(folder)
		if path.Dir(folder) == "cmd" {
			name = "main"
		}
		switches[path.Join(folder, "seeded.go")] = fmt.Sprintf(switchSource, name)
	}
	return patch.Write(module, dir, patches, switches)
}

// LinkerFlags returns the -ldflags that switch a bug on in a build with the Overlay. A node does not pass Variable on to its
// store process and its relay, so a bug in those needs them.
func LinkerFlags(name string) (string, error) {
	var flags []string
	err := read(func(diff string) error {
		patches, err := patch.Parse(diff)
		for _, p := range patches {
			flags = append(flags, fmt.Sprintf("-X github.com/selfware/selfware/%s.builtInBug=%s", path.Dir(p.File()), name))
		}
		return err
	})
	return strings.Join(slices.Compact(flags), " "), err
}

// read gives each diff to use.
func read(use func(diff string) error) error {
	files, err := seeds.ReadDir("seeds")
	if err != nil {
		return err
	}
	for _, f := range files {
		data, err := seeds.ReadFile("seeds/" + f.Name())
		if err == nil {
			err = use(string(data))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", f.Name(), err)
		}
	}
	return nil
}
