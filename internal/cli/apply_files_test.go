package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/internal/test/poll"
)

const shippedTree = "name: shop\nchildren:\n  - {id: api, files: ./build, run: sh api.sh}\n"

func scriptOfVersion(version string) string { return "echo " + version + "; exec sleep 600\n" }

// expectWithInput runs a command with standard input, and checks its exit code and that it prints all words.
func (l live) expectWithInput(t *testing.T, code int, stdin, line string, words ...string) result {
	t.Helper()
	r := runBinary(t, l.dir, stdin, append(strings.Fields(line), "--data", l.data)...)
	if r.code != code {
		t.Fatalf("%s: exit code %d, %s%s", line, r.code, r.out, r.err)
	}
	for _, word := range words {
		if !strings.Contains(r.out+r.err, word) {
			t.Errorf("%s does not print %q:\n%s%s", line, word, r.out, r.err)
		}
	}
	return r
}

// waitForVersion waits until the last line of shop/api is version.
func (l live) waitForVersion(t *testing.T, version string) {
	t.Helper()
	poll.Until(t, "the output "+version, func() bool {
		return strings.HasSuffix(runBinary(t, l.dir, "", "logs", "shop/api", "--data", l.data).out, version+"\n")
	})
}

func TestValidateWarnsAboutMissingFiles(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	text := "edition: 2\n" + shippedTree + `  - {id: twin, files: ./build, run: ./api}
  - {id: both, files: {amd64: ./shop.yaml, arm64: ./arm}, run: ./api}
  - {id: remote, files: {url: "https://example.com/api", sha256: ` + strings.Repeat("a", 64) + "}, run: ./api}\n"
	if err := os.WriteFile(filepath.Join(dir, "shop.yaml"), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	r := runBinary(t, filepath.Dir(dir), "", "validate", filepath.Base(dir))
	if r.code != 0 || strings.Count(r.err, "cannot be applied yet") != 2 {
		t.Errorf("exit code %d, %s", r.code, r.err)
	}
	for _, want := range []string{"shop/api cannot be applied yet: ./build: there is no folder", "shop/both cannot be applied yet: ./arm:"} {
		if !strings.Contains(r.err, want) {
			t.Errorf("no %q in %s", want, r.err)
		}
	}
}

// TestFilesFromApplyToRestore ships two versions of a program, and restores them in another cluster.
func TestFilesFromApplyToRestore(t *testing.T) {
	t.Parallel()
	l := startLive(t, map[string]string{
		"app/shop.yaml": shippedTree, "app/build/api.sh": scriptOfVersion("v1"), "next/api.sh": scriptOfVersion("v2"), "next/a\x1b[2Jb": "",
		"bad/mill.yaml": strings.Replace(shippedTree, "shop", "mill", 1), "bad/build/api.sh": "",
	})
	if err := os.Symlink("../mill.yaml", filepath.Join(l.dir, "bad/build/out")); err != nil {
		t.Fatal(err)
	}
	l.expectWithInput(t, 1, "", "apply app bad", "bad/mill.yaml", "mill/api", `"out"`)
	l.expectWithInput(t, 0, "", "plan app", "tree shop is new", "+ api.sh", "24 B of 24 B to upload")
	l.expectWithInput(t, 0, "", "apply app", "Uploaded ./build", "revision 1")
	l.waitForVersion(t, "v1")
	if r := l.expectWithInput(t, 0, "", "apply app", "no changes since the last apply"); strings.Contains(r.out, "Uploaded") {
		t.Errorf("the same build was uploaded again:\n%s", r.out)
	}

	if err := os.Chmod(filepath.Join(l.dir, "next/api.sh"), 0o644); err != nil { // otherwise it looks private
		t.Fatal(err)
	}
	next := strings.Replace(shippedTree, "./build", "./next", 1)
	l.expectWithInput(t, 0, next, "plan -", "~ api.sh", `+ "a\x1b[2Jb"`)
	var plan struct {
		Tag   string
		Files []upload.Preview
	}
	if err := json.Unmarshal([]byte(l.expectWithInput(t, 0, next, "plan - --json").out), &plan); err != nil || len(plan.Files) != 1 || plan.Files[0].Changed != 1 {
		t.Errorf("%+v, %v", plan, err)
	}
	l.expectWithInput(t, 1, next, "apply - --if-match 0123", "nothing was uploaded")
	l.expectWithInput(t, 0, next, "apply - --if-match "+plan.Tag, "revision 2")
	l.expectWithInput(t, 0, "", "rollout history shop", "shop/api: files "+plan.Files[0].Digest[:19])
	l.expectWithInput(t, 0, "", "raft snapshot save plain", "The files of the tree shop are not in this backup")
	full := l.expectWithInput(t, 0, "", "raft snapshot save - --with-files").out

	fresh := startLive(t, map[string]string{"plain": string(readTestFile(t, filepath.Join(l.dir, "plain")))})
	fresh.expectWithInput(t, 1, full[:len(full)-1], "raft snapshot restore - --yes", "damaged or cut short", "nothing was restored")
	fresh.expectWithInput(t, 0, "", "raft snapshot restore plain --yes", "The cluster lacks the files of shop")
	fresh.expectWithInput(t, 1, "", "rollout revert shop --to 1", "no reachable node has the files")
	fresh.expectWithInput(t, 0, strings.Replace(shippedTree, "./build", filepath.Join(l.dir, "next"), 1), "apply -", "Uploaded", "revision 2")
	fresh.waitForVersion(t, "v2")
	if r := fresh.expectWithInput(t, 0, full, "raft snapshot restore - --yes --replace", "Uploaded the files of 1 tree"); strings.Contains(r.err, "lacks") {
		t.Error(r.err)
	}
	fresh.expectWithInput(t, 0, "", "rollout revert shop --to 1")
	fresh.waitForVersion(t, "v1")
}

func readTestFile(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}
