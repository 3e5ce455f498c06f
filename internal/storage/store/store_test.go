package store

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/netconn"
	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/wire/plan"
)

func TestFolderIsLockedAndHasAFormat(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		_, err := New(n[0].config())
		wantError(t, err, ErrLocked, n[0].dir)
		n[0].stop()
		if !Exists(n[0].dir) || Exists(t.TempDir()) {
			t.Error("Exists is wrong")
		}
		for content, want := range map[string]string{"2\n": "upgrade this node", "text": "does not contain the version"} {
			check(t, os.WriteFile(filepath.Join(n[0].dir, formatFile), []byte(content), 0o600))
			if _, err := New(n[0].config()); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("format %q: got %v, want %q", content, err, want)
			}
		}
	})
}

func TestOtherUsersReachOnlyTheirFolder(t *testing.T) {
	defer unix.Umask(unix.Umask(0o077))
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "a")
		n[0].upload(f)
		own := "files/shop/" + strings.TrimPrefix(f.id.Digest, "sha256:")
		for path, want := range map[string]fs.FileMode{
			".": 0o711, "files": 0o711, "files/shop": 0o711, own: 0o555, own + "/data": 0o444, "manifests": 0o700, "partial": 0o700,
		} {
			info, err := os.Stat(filepath.Join(n[0].dir, path))
			check(t, err)
			if got := info.Mode().Perm(); got != want {
				t.Errorf("%s has the mode %#o, want %#o", path, got, want)
			}
		}
	})
}

func TestOlderAndBadPlansAreIgnored(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		current := plan.Plan{Version: plan.Version{Term: 2, Seq: 1}, Folders: []plan.Wanted{newFolder(t, "shop", "a").from()}}
		first, err := n[0].client.SendPlan(t.Context(), current)
		check(t, err)
		_, err = n[0].client.SendPlan(t.Context(), plan.Plan{Version: plan.Version{Term: 3}, Folders: []plan.Wanted{{Tree: ".."}}})
		wantError(t, err, ErrBadInput, "not the name of a tree")
		for _, p := range []plan.Plan{{Version: plan.Version{Term: 1, Seq: 9}}, current} {
			report, err := n[0].client.SendPlan(t.Context(), p)
			if err != nil || report.Plan != current.Version || len(report.Fetches) != 1 || report.Seq != first.Seq || report.Arch != runtime.GOARCH {
				t.Errorf("got %+v (error: %v), want %+v", report, err, first)
			}
		}
	})
}

func TestWaitReport(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		timeOfPoll := func(last plan.Report) time.Duration {
			start := time.Now()
			_, err := n[0].client.WaitReport(t.Context(), last)
			check(t, err)
			return time.Since(start)
		}
		before := n[0].report()
		if waited := timeOfPoll(before); waited != PollTime {
			t.Errorf("without a change the poll took %v", waited)
		}
		n[0].restart()
		before.Seq = n[0].report().Seq
		if waited := timeOfPoll(before); waited != 0 {
			t.Errorf("after a restart the poll took %v", waited)
		}
		f := newFolder(t, "shop", "a")
		n[0].uploadPart(f, 0)
		time.AfterFunc(time.Second, func() { _ = n[0].client.FinishUpload(t.Context(), f.id) })
		if waited := timeOfPoll(n[0].report()); waited != time.Second {
			t.Errorf("the poll took %v, want the second until the upload ended", waited)
		}
		synctest.Wait()
	})
}

func TestRunEndsRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &testNode{dir: filepath.Join(t.TempDir(), "store")}
		s, err := New(n.config())
		check(t, err)
		client := serveOnPipes(t, s.ServeHTTP)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		body, feed := io.Pipe()
		defer feed.Close()
		id, failed := newFolder(t, "shop", "a").id, make(chan error, 1)
		go func() {
			_, err := client.BeginUpload(t.Context(), id, "", body)
			failed <- err
		}()
		_, _ = feed.Write([]byte("S"))
		start := time.Now()
		check(t, s.Run(ctx))
		check(t, feed.Close())
		if waited := time.Since(start); waited != time.Second || <-failed == nil {
			t.Errorf("Run returned after %v, or the upload succeeded", waited)
		}
		if _, err := client.WaitReport(t.Context(), plan.Report{}); err == nil || !strings.Contains(err.Error(), "stopping") {
			t.Errorf("a request after Run got %v", err)
		}
	})
}

// serveOnPipes returns a client whose requests come from a voter.
func serveOnPipes(t *testing.T, handle http.HandlerFunc) *Client {
	n := &testNode{c: &testCluster{t: t}, listener: netconn.NewPipeListener()}
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		SetCaller(r.Header, Caller{ID: "n1"})
		handle(w, r)
	})}
	go server.Serve(n.listener)
	t.Cleanup(func() { _ = server.Close() })
	return n.clientAs("n1")
}

func TestCallerMustBeSet(t *testing.T) {
	r, w := httptest.NewRequest(http.MethodPost, pathReport, nil), httptest.NewRecorder()
	if !AnswerWithoutStore(w, r, nil, "", func() {}) || w.Code != http.StatusForbidden {
		t.Errorf("a request without a caller got the status %d", w.Code)
	}
	r.Header[HeaderWorker], r.Header[HeaderNode] = []string{"false", "false"}, []string{"n1"}
	SetCaller(r.Header, Caller{ID: "w1", Worker: true})
	if caller, err := callerOf(r); caller != (Caller{ID: "w1", Worker: true}) || err != nil {
		t.Errorf("the caller is %+v (error: %v)", caller, err)
	}
}

func TestAnswerWithoutStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var passedOn []byte
		client := serveOnPipes(t, func(w http.ResponseWriter, r *http.Request) {
			if !AnswerWithoutStore(w, r, nil, "riscv64", func() {}) {
				passedOn, _ = io.ReadAll(r.Body)
				http.Error(w, "no process", http.StatusBadGateway)
			}
		})
		f, ctx, start := newFolder(t, "shop", "ab"), t.Context(), time.Now()
		p := plan.Plan{Version: plan.Version{Term: 3}, Volumes: plan.Volumes{All: []plan.Volume{{Name: "shop/data", ID: 1}}}}
		_, err := client.WaitReport(ctx, plan.Report{})
		check(t, err)
		report, err := client.SendPlan(ctx, p)
		check(t, err)
		report, err = client.WaitReport(ctx, report)
		if err != nil || !report.Empty || report.Plan != p.Version || report.Arch != "riscv64" || time.Since(start) != PollTime {
			t.Errorf("got %+v after %v (error: %v)", report, time.Since(start), err)
		}
		answer, err := client.PreviewUpload(ctx, f.id, bytes.NewReader(f.encoded))
		wantMissing(t, answer, err, 0, 1)
		_, err = client.fetchManifest(ctx, f.id)
		wantError(t, err, ErrNotFound, "no files")

		p.Volumes.All[0].Here = true
		_, err = client.SendPlan(ctx, p)
		if sent, _ := encodeMessage(p); !bytes.Equal(passedOn, sent) || err == nil || !strings.Contains(err.Error(), "not available") {
			t.Errorf("the plan was not passed on whole (error: %v)", err)
		}
		_, _ = client.BeginUpload(ctx, f.id, "", bytes.NewReader(f.encoded))
		if !bytes.Equal(passedOn, f.encoded) {
			t.Error("the upload was not passed on")
		}
		_, _, _ = client.ListSnapshots(ctx, "shop/data", plan.Repository{Address: "/backups"})
		if !bytes.Contains(passedOn, []byte("/backups")) {
			t.Error("the request for the snapshots of a repository was not passed on")
		}
	})
}

func TestVolumeIsImportedAndExported(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		const name = "shop/data"
		var archive bytes.Buffer
		packer := tar.NewWriter(&archive)
		check(t, packer.WriteHeader(&tar.Header{Name: "counter", Mode: 0o644, Size: 2, Uid: os.Getuid(), Gid: os.Getgid()}))
		_, err := packer.Write([]byte("42"))
		check(t, errors.Join(err, packer.Close()))

		transfer := plan.Transfer{Generation: 1, Kind: plan.Import, Volumes: []plan.Volume{{Name: name, ID: 1}}}
		n[0].followPlan(plan.Plan{Volumes: plan.Volumes{LastGeneration: 1, Incoming: []plan.Transfer{transfer}}})
		before := n[0].report()
		check(t, n[0].client.ImportVolume(t.Context(), 1, &archive))
		if after := n[0].report(); after.Seq <= before.Seq || after.Empty || len(after.Transfers) != 1 || !after.Transfers[0].Ready {
			t.Fatalf("the report went from %+v to %+v", before, after)
		}
		n[0].followPlan(plan.Plan{Volumes: plan.Volumes{LastGeneration: 1, All: []plan.Volume{{Name: name, ID: 1, Generation: 1, Here: true}}}})
		if copies := n[0].report().Copies; len(copies) != 1 || copies[0].Path != volume.Path(n[0].dir, name) {
			t.Fatalf("the copies are %+v", copies)
		}
		exported, err := n[0].client.ExportVolume(t.Context(), name, 1, 0)
		check(t, err)
		defer exported.Close()
		if data, err := io.ReadAll(exported); err != nil || !bytes.Contains(data, []byte("counter")) {
			t.Errorf("the export lacks the file (error: %v)", err)
		}
	})
}
