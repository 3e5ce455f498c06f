package main

import (
	"bytes"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const wantsGood = `
func TestGood(t *testing.T) {
	if got, _ := read(); string(got) != "good" {
		t.Errorf("seeded bug: %s", got)
	}
}`

// sampleModule has a package for each way in which a test gets its input. Each test passes if it reads "good".
var sampleModule = map[string]string{
	"go.mod":   "module example.com/m\ngo 1.27\n",
	"a.txt":    "good",
	"b.txt":    "good",
	"c.txt":    "good",
	"lib/a.go": `package lib; const Word = "good"`,
	"cat/a.go": `package cat; import "os/exec"; func File(name string) ([]byte, error) { return exec.Command("cat", name).Output() }`,

	"code/a_test.go": `package code; import ("testing"; "example.com/m/lib")
		func read() ([]byte, error) { return []byte(lib.Word), nil }` + wantsGood,
	"file/a_test.go": `package file; import ("os"; "testing")
		func read() ([]byte, error) { return os.ReadFile("../a.txt") }` + wantsGood,
	"variable/a_test.go": `package variable; import ("cmp"; "os"; "testing")
		var seed = cmp.Or(os.Getenv("SELFWARE_SEED"), "good")
		func read() ([]byte, error) { return []byte(seed), nil }` + wantsGood,
	"early/a_test.go": `package early; import ("os"; "testing")
		var text, err = os.ReadFile("../b.txt")
		func read() ([]byte, error) { return text, err }` + wantsGood,
	"program/a_test.go": `package program; import ("testing"; "example.com/m/cat")
		func read() ([]byte, error) { return cat.File("../c.txt") }` + wantsGood,
}

// cloneSample writes the sample into a new folder, with "evil" in place of "good" in one file. The sizes stay the same.
func cloneSample(t *testing.T, fileWithBug string) string {
	dir := t.TempDir()
	files := maps.Clone(sampleModule)
	if fileWithBug != "" {
		files[fileWithBug] = strings.ReplaceAll(files[fileWithBug], "good", "evil")
	}
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// testClone runs the tests of a clone in the same way as scripts/test.sh, and returns their output.
func testClone(t *testing.T, clone, target string, variables ...string) string {
	cached, uncached, err := dividePackages(clone, []string{"./..."})
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	goTest := func(args ...string) *exec.Cmd {
		cmd := exec.Command("go", append([]string{"test", "-trimpath", "-vet=off"}, args...)...)
		cmd.Dir, cmd.Stdout, cmd.Stderr = clone, &out, &out
		cmd.Env = append(slices.DeleteFunc(os.Environ(), choosesSeedOrSize), variables...)
		return cmd
	}
	for _, err := range []error{runInCopy(goTest(cached...), clone, target), goTest(append(uncached, "-count=1")...).Run()} {
		if err != nil {
			out.WriteString(err.Error() + "\n")
		}
	}
	return out.String()
}

func TestCachedPassHidesNoFailure(t *testing.T) {
	t.Setenv("GOFLAGS", "")
	target := filepath.Join(t.TempDir(), "module")
	testClone(t, cloneSample(t, ""), target)
	out := testClone(t, cloneSample(t, ""), target)
	if strings.Count(out, "ok ") != 5 || strings.Count(out, "(cached)") != 3 {
		t.Fatalf("a fresh clone must pass, with code, file and variable from the cache:\n%s", out)
	}
	for pkg, fileWithBug := range map[string]string{"code": "lib/a.go", "file": "a.txt", "early": "b.txt", "program": "c.txt"} {
		out := testClone(t, cloneSample(t, fileWithBug), target)
		if !strings.Contains(out, "FAIL\texample.com/m/"+pkg) || !strings.Contains(out, "seeded bug: evil") {
			t.Errorf("the bug in %s is hidden:\n%s", fileWithBug, out)
		}
	}
	if out := testClone(t, cloneSample(t, ""), target, "SELFWARE_SEED=evil"); !strings.Contains(out, "seeded bug: evil") {
		t.Errorf("the failure with another seed is hidden:\n%s", out)
	}
}
