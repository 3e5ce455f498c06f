package cli

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/test/fakeapi"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/view"
)

func TestFailedExportKeepsThePreviousFile(t *testing.T) {
	t.Parallel()
	server := fakeapi.NewServer(func(w http.ResponseWriter, _ *http.Request) {
		w.Write(make([]byte, 64<<10))
		panic(http.ErrAbortHandler)
	})
	defer server.Close()
	dir := t.TempDir()
	file := filepath.Join(dir, "data.tar")
	if err := os.WriteFile(file, []byte("previous"), 0o600); err != nil {
		t.Fatal(err)
	}
	r := runBinary(t, dir, "", "volumes", "export", "shop/data", "data.tar", "--api", server.URL)
	content, _ := os.ReadFile(file)
	entries, _ := os.ReadDir(dir)
	if r.code != 1 || !strings.Contains(r.err, "is incomplete") || string(content) != "previous" || len(entries) != 1 {
		t.Errorf("%+v; the folder has %v, and the file has %d bytes", r, entries, len(content))
	}
}

func TestExportSaysThatItReplacesAFile(t *testing.T) {
	t.Parallel()
	server := fakeapi.NewServer(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "archive") })
	defer server.Close()
	dir := t.TempDir()
	for _, exists := range []bool{false, true} {
		r := runBinary(t, dir, "", "volumes", "export", "shop/data", "data.tar", "--api", server.URL)
		if r.code != 0 || strings.Contains(r.err, "replacing the previous file") != exists {
			t.Errorf("the file exists: %v; got %+v", exists, r)
		}
	}
}

// TestDataFollowsItsChild takes a volume through its whole life on real nodes. Each start of the child adds a line to a
// file in the volume.
func TestDataFollowsItsChild(t *testing.T) {
	t.Parallel()
	c := lab.StartCluster(t, lab.Config{Bin: binary, Nodes: 3, Profile: "lan"})
	run := func(wantCode int, line, stdin string, words ...string) string {
		t.Helper()
		r := runBinary(t, ".", stdin, append(strings.Fields(line), "--data", c.Nodes[1].Dir)...)
		if r.code != wantCode {
			t.Fatalf("%s: exit code %d, want %d\n%s%s", line, r.code, wantCode, r.out, r.err)
		}
		for _, word := range words {
			if !strings.Contains(r.out+r.err, word) {
				t.Errorf("%s: %q is missing in\n%s%s", line, word, r.out, r.err)
			}
		}
		return r.out
	}
	const file = `name: lab
children:
  - {id: db, run: [sh, -c, 'echo start >> "$VOLUME_DATA/log"; exec sleep 999'], min_uptime: 200ms, volumes: [data]}
`
	archive := archiveWithLog(t, "imported\n")
	run(0, "volumes import lab/data --node n1", archive, "Imported the volume lab/data on n1")
	run(1, "volumes import lab/data", archive, "--replace")
	run(1, "volumes import lab/data --replace", "this is not an archive")
	run(1, "volumes import lab/old --node n3 --replace", archive, "omit --replace to create it")
	run(0, "volumes import lab/old --node n3", archive)
	run(0, "apply - --wait", file)
	run(0, "move lab/db --to n3", "", "is being copied", "lab/db runs on n3")
	run(1, "leave n3", "", "--lose lab/data")
	run(1, "leave n3 --stolen", "", "only copy of lab/data, lab/old; do not take data from a stolen machine", "--lose lab/data --lose lab/old")
	run(1, "leave n3 --lose nope/x", "", `n3 does not have a volume "nope/x"`)
	run(0, "drain n3", "", "volume lab/old is on n", "lab/db runs on n", "n3 is drained")
	run(0, "stop lab/db", "")
	if log := logInArchive(t, run(0, "volumes export lab/data", "")); log != "imported\nstart\nstart\nstart\n" {
		t.Errorf("the exported file has %q", log)
	}
	run(0, "undrain n3", "")
	removeFolderOfVolume(t, run(0, "volumes --json", ""), "lab/old")
	run(0, "volumes import lab/data --replace", archive) // the new plan makes the stores look at their disks
	poll.Until(t, "a follower lists the missing folder", func() bool {
		var o view.Overview
		err := lab.Get(c.Follower().API()+"/v1/problems", &o)
		return err == nil && slices.ContainsFunc(o.Problems, func(p view.Problem) bool { return p.ID == "volume_faulty:lab/old" })
	})
	run(0, "volumes import lab/old --replace --node n3", archive)
	run(0, "leave n3 --stolen --lose lab/old", "", "the data in the volume lab/old is lost", "`selfware-node access ca`", "Secrets that were removed lately")
	run(0, "events", "", "whose data is given up (by "+console.UserName(), "asked to leave by "+console.UserName())
	run(0, "leave n3 --lose lab/data --lose nope/x", "", "--lose has removed nothing", "the volume lab/data is on n", `there is no volume "nope/x"`)
	run(0, "delete lab --wait", "", "the data in the volume lab/data is kept")
	run(0, "volumes", "", "lab/data", "unused")
	run(0, "volumes remove lab/data", "")
	run(0, "volumes --json", "", "[]")
}

func removeFolderOfVolume(t *testing.T, list, name string) {
	var all []apitype.Volume
	err := json.Unmarshal([]byte(list), &all)
	i := slices.IndexFunc(all, func(v apitype.Volume) bool { return v.Name == name && v.Path != "" })
	if err != nil || i < 0 {
		t.Fatalf("%s has no path in %s (%v)", name, list, err)
	}
	if err := os.RemoveAll(all[i].Path); err != nil {
		t.Fatal(err)
	}
}

func archiveWithLog(t *testing.T, text string) string {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	headerErr := w.WriteHeader(&tar.Header{Name: "log", Mode: 0o644, Size: int64(len(text))})
	_, writeErr := io.WriteString(w, text)
	if err := errors.Join(headerErr, writeErr, w.Close()); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func logInArchive(t *testing.T, archive string) string {
	r := tar.NewReader(strings.NewReader(archive))
	for {
		header, err := r.Next()
		if err != nil {
			t.Fatalf("the archive has no log: %v", err)
		}
		if filepath.Base(header.Name) == "log" {
			text, _ := io.ReadAll(r)
			return string(text)
		}
	}
}
