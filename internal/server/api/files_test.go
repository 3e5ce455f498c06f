package api_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/remote/clusterbackup"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/test/poll"
)

func wantErrorText(t *testing.T, err error, words ...string) {
	t.Helper()
	for _, word := range words {
		if err == nil || !strings.Contains(err.Error(), word) {
			t.Errorf("the error %v does not say %q", err, word)
		}
	}
}

func TestApplySendsOnlyMissingBlocks(t *testing.T) {
	t.Parallel()
	w := newFilesWorld(t, 3)
	data := blocksOfNoise(8)
	w.write("build/data", data)
	if _, sent := w.mustApply(shippedShop); sent.Sent != int64(len(data)+len("#!/bin/sh\n")) || w.holders(w.digest()) != 3 {
		t.Errorf("the first apply: %+v, and %d nodes have the folder", sent, w.holders(w.digest()))
	}
	if done, sent := w.mustApply(shippedShop); sent.Wire != 0 || done.Message != "Applied shop (revision 1)" {
		t.Errorf("the same build: %+v, %+v", done, sent)
	}
	first := w.digest()
	data[folder.BlockSize]++
	w.write("build/data", data)
	if done, sent := w.mustApply(shippedShop); sent.Sent != folder.BlockSize || done.Revision != 2 {
		t.Errorf("one changed byte: %+v, %+v", done, sent)
	}
	if text := must(w.client().Spec(t.Context(), "shop"))(t); strings.Contains(text, "build") {
		t.Errorf("the cluster knows the path:\n%s", text)
	}
	if err := os.RemoveAll(filepath.Join(w.dir, "build")); err != nil {
		t.Fatal(err)
	}
	must(w.client().RevertTo(t.Context(), "shop", 1))(t)
	if w.digest() != first {
		t.Error("the rollback did not restore the first folder")
	}
}

func TestDigestDoesNotDependOnOtherTrees(t *testing.T) {
	t.Parallel()
	w := newFilesWorld(t, 1)
	var files []upload.File
	for _, name := range []string{"shop", "mill"} {
		text := "name: " + name + "\nchildren: [{id: api, files: ., run: build/api}]\n"
		w.write(name+".yaml", []byte(text))
		files = append(files, upload.File{Path: filepath.Join(w.dir, name+".yaml"), Text: text})
	}
	together := must(upload.Prepare(t.Context(), w.client(), files, upload.Options{}))(t)
	defer together.Close()
	alone := must(upload.Prepare(t.Context(), w.client(), files[1:], upload.Options{}))(t)
	defer alone.Close()
	if together.Texts()[1] != alone.Texts()[0] {
		t.Errorf("together:\n%salone:\n%s", together.Texts()[1], alone.Texts()[0])
	}
}

func TestPreviewUploadsNothing(t *testing.T) {
	t.Parallel()
	w := newFilesWorld(t, 2)
	w.write("build/old", []byte("old"))
	w.write("build/same", blocksOfNoise(2))
	w.mustApply(shippedShop)
	w.write("build/api", []byte("#!/bin/bash\n"))
	if err := os.Remove(filepath.Join(w.dir, "build/old")); err != nil {
		t.Fatal(err)
	}
	for i := range fileapi.MaxListedChanges { // a folder replaces the file
		w.write(fmt.Sprintf("build/old/%03d", i), nil)
	}
	d := must(upload.Prepare(t.Context(), w.client(), []upload.File{w.file(shippedShop)}, upload.Options{}))(t)
	defer d.Close()
	p := must(d.Previews(t.Context()))(t)[0][0]
	first := []fileapi.FileChange{{Kind: "change", Path: "api"}, {Kind: "remove", Path: "old"}, {Kind: "add", Path: "old/000"}}
	if p.Bytes != 12 || p.Added != 100 || p.Changed != 1 || p.Removed != 1 || len(p.Changes) != 102 || !slices.Equal(p.Changes[:3], first) {
		t.Errorf("%+v", p)
	}
	if w.holders(p.Digest) != 0 {
		t.Error("the folder was uploaded")
	}
}

// duringUpload returns options that call do once, when the first block has been sent.
func duringUpload(do func()) upload.Options {
	once := sync.OnceFunc(do)
	return upload.Options{Progress: func(waitingFor string) {
		if strings.HasPrefix(waitingFor, "the upload of") {
			once()
		}
	}}
}

func TestUploadSurvivesAChangeOfLeader(t *testing.T) {
	t.Parallel()
	for name, moment := range map[string]string{"blocks": "the upload of", "finish": "the leader to store", "apply": "the leader to apply"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newFilesWorld(t, 3)
			w.write("build/data", blocksOfNoise(8))
			fail := sync.OnceFunc(func() {
				w.nodes[0].set(func() { w.nodes[0].down = true })
				w.must(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: "NODE1ID", Boot: "b1", Reason: "unreachable"}})
				w.elect(w.nodes[1])
			})
			done, _, err := w.apply(shippedShop, upload.Options{Progress: func(waitingFor string) {
				if strings.HasPrefix(waitingFor, moment) {
					fail()
				}
			}})
			if err != nil || done.Revision != 1 || w.term != 2 || w.holders(w.digest()) < 2 {
				t.Errorf("%+v, %v in term %d", done, err, w.term)
			}
		})
	}
}

// TestABulkBodyWaitsForTheLeader checks that a node keeps a streamed body for the next attempt if it has asked a node
// that does not lead.
func TestABulkBodyWaitsForTheLeader(t *testing.T) {
	t.Parallel()
	w := newFilesWorld(t, 3)
	m, _, err := folder.Scan(t.Context(), filepath.Join(w.dir, "build"), nil)
	if err != nil {
		t.Fatal(err)
	}
	follower, manifest, answered := w.nodes[2], must(m.Encode())(t), make(chan error, 1)
	follower.set(func() { follower.believe = w.nodes[1] })
	go func() {
		body, err := w.client().Stream(t.Context(), "PUT", "/v1/trees/shop/files/"+m.Digest()+"/manifest", nil, "", bytes.NewReader(manifest))
		if err == nil {
			err = body.Close()
		}
		answered <- err
	}()
	poll.Until(t, "a second attempt", func() bool { return w.nodes[1].dials.Load() >= 2 })
	// If the follower learned of the real leader while n2 had a request, the outcome would be uncertain.
	w.nodes[1].set(func() { w.nodes[1].down = true })
	dials := w.nodes[1].dials.Load()
	poll.Until(t, "a refused attempt", func() bool { return w.nodes[1].dials.Load() > dials })
	follower.set(func() { follower.believe = nil })
	if err := <-answered; err != nil {
		t.Error(err)
	}
}

func TestAFileThatChangesDuringTheUploadAppliesNothing(t *testing.T) {
	t.Parallel()
	w := newFilesWorld(t, 2)
	data := blocksOfNoise(8)
	w.write("build/data", data)
	data[len(data)-1]++
	before := w.lastIndex()
	_, _, err := w.apply(shippedShop, duringUpload(func() { w.write("build/data", data) }))
	wantErrorText(t, err, "cannot upload ./build", `"data"`, "nothing was applied")
	if w.lastIndex() != before {
		t.Error("something was applied")
	}
}

func TestNoRoomAppliesNothing(t *testing.T) {
	t.Parallel()
	for name, full := range map[string][]string{"n1": {"NODE1ID"}, "n2": {"NODE2ID", "NODE3ID"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newFilesWorld(t, 3)
			for _, id := range full {
				w.stores[id].full.Store(true)
			}
			before := w.lastIndex()
			_, _, err := w.apply(shippedShop, upload.Options{})
			wantErrorText(t, err, name, "free disk space", "nothing was applied")
			if w.lastIndex() != before {
				t.Error("something was applied")
			}
		})
	}
}

func TestOneNodeWithoutRoomIsAWarning(t *testing.T) {
	t.Parallel()
	w := newFilesWorld(t, 3)
	w.stores["NODE2ID"].full.Store(true)
	if _, result := w.mustApply(shippedShop); len(result.Failures) != 1 || !strings.Contains(result.Failures[0], "node n2") {
		t.Errorf("%+v", result)
	}
}

func TestADownloadIsNotRepeated(t *testing.T) {
	t.Parallel()
	w := newFilesWorld(t, 1)
	program := []byte("#!/bin/sh\necho downloaded\n")
	var downloads atomic.Int32
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		downloads.Add(1)
		_, _ = w.Write(program)
	}))
	defer site.Close()
	withChecksum := func(sum [32]byte) string {
		files := fmt.Sprintf(`{url: "%s/api?token=hidden", sha256: "%x"}`, site.URL, sum)
		return fmt.Sprintf("name: shop\nchildren: [{id: a, run: ./api, files: %s}, {id: b, run: ./api, files: %[1]s}]\n", files)
	}
	for range 2 {
		if done, _ := w.mustApply(withChecksum(sha256.Sum256(program))); done.Revision != 1 || downloads.Load() != 1 {
			t.Errorf("%+v after %d downloads", done, downloads.Load())
		}
	}
	if bytes.Contains(must(w.nodes[0].machine.Snapshot())(t), []byte("hidden")) {
		t.Error("the state has the URL")
	}
	_, _, err := w.apply(withChecksum([32]byte{1}), upload.Options{})
	wantErrorText(t, err, "shop.yaml: cannot use the files of shop/a", "checksum")
}

func TestEveryWayToApplyChecksTheFiles(t *testing.T) {
	t.Parallel()
	w := newFilesWorld(t, 2)
	c, other := w.client(), "name: other\nchildren: [{id: a, run: a}]\n"
	absent := strings.Replace(shippedShop, "./build", "{digest: sha256:"+strings.Repeat("a", 64)+"}", 1)
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, absent)})
	w.mustApply(shippedShop)
	before := w.lastIndex()
	_, err := c.Apply(t.Context(), "shop", shippedShop, "")
	wantCode(t, err, apitype.CodeBadRequest, "shop/api", "selfware-node apply")
	_, err = c.ApplyAll(t.Context(), []string{other, shippedShop})
	wantCode(t, err, apitype.CodeBadRequest, "shop/api", "selfware-node apply")
	if p := must(c.Plan(t.Context(), shippedShop))(t); !strings.Contains(p.Refusal, "selfware-node apply") {
		t.Errorf("%+v", p)
	}
	var attempts sync.WaitGroup
	var errs [3]error
	attempts.Go(func() { _, errs[0] = c.Apply(t.Context(), "shop", absent, "") })
	attempts.Go(func() { _, errs[1] = c.ApplyAll(t.Context(), []string{other, absent}) })
	attempts.Go(func() { _, errs[2] = c.RevertTo(t.Context(), "shop", 1) })
	attempts.Wait()
	for _, err := range errs {
		wantCode(t, err, apitype.CodeRefused, "no reachable node has the files of shop/api")
	}
	if w.lastIndex() != before {
		t.Error("something was applied")
	}
}

func TestARefusedTreeUploadsNothing(t *testing.T) {
	t.Parallel()
	w := newFilesWorld(t, 1)
	opts := duringUpload(func() { t.Error("a block was sent") })
	_, _, err := w.apply(strings.Replace(shippedShop, "run:", "secrets: {db: shop/missing}, run:", 1), opts)
	wantErrorText(t, err, "missing", "nothing was uploaded")
}

func TestRightsForFiles(t *testing.T) {
	t.Parallel()
	w := newFilesWorld(t, 2)
	w.mustApply(shippedShop)
	digest := w.digest()
	manifest := string(must(must(upload.Remote{Client: w.client(), Tree: "shop"}.Manifest(t.Context(), digest))(t).Encode())(t))
	w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Close: true}})
	ask := w.nodes[1].tls(t)
	callers := map[string]func(*http.Request){
		"viewer":   w.grant(access.Grant{Name: "viewer", Role: access.View}),
		"operator": w.grant(access.Grant{Name: "operator", Role: access.Operate, Tree: "shop"}),
		"ci":       w.grant(access.Grant{Name: "ci", Role: access.Admin, Tree: "shop", As: "shop"}),
		"other":    w.grant(access.Grant{Name: "other", Role: access.Admin, Tree: "other", As: "other"}),
	}
	for _, c := range []struct{ method, route, body, allowed string }{
		{"GET", "", "", "operator ci"},
		{"POST", "/" + digest + "/plan", manifest, "operator ci"},
		{"GET", "/" + digest + "/fingerprints", "", "ci"},
		{"PUT", "/" + digest + "/manifest", manifest, "ci"},
		{"POST", "/" + digest + "/blocks", "x", "ci"},
		{"POST", "/" + digest + "/finish", "", "ci"},
		{"POST", "/stage", `{"digests":["` + digest + `"]}`, "ci"},
		{"GET", "/" + digest + "/manifest", "", "ci"},
		{"POST", "/" + digest + "/read", `{"blocks":""}`, "ci"},
	} {
		for name, credential := range callers {
			want := http.StatusForbidden
			if strings.Contains(c.allowed, name) {
				want = http.StatusOK
			}
			if code, body := ask(c.method, "/v1/trees/shop/files"+c.route, c.body, credential); code != want {
				t.Errorf("%s: %s %s: %d %s", name, c.method, c.route, code, body)
			}
		}
	}
	// The same folder in another tree shares nothing with that of shop.
	if code, body := ask("POST", "/v1/trees/other/files/"+digest+"/plan", manifest, callers["other"]); code != 200 || !strings.Contains(body, `"bytes":10`) {
		t.Errorf("a preview: %d %s", code, body)
	}
	if code, body := ask("GET", "/v1/trees/other/files/"+digest+"/manifest", "", callers["other"]); code != 404 {
		t.Errorf("a manifest: %d %s", code, body)
	}
	// Only a caller who may download the files of shop gets them copied.
	for i, credential := range []func(*http.Request){callers["other"], w.grant(access.Grant{Name: "admin", Role: access.Admin})} {
		code, body := ask("PUT", "/v1/trees/other/files/"+digest+"/manifest", manifest, credential)
		if isAdmin := i == 1; code != 200 || strings.Contains(body, `"complete":true`) != isAdmin {
			t.Errorf("an upload, as admin of the cluster: %v: %d %s", isAdmin, code, body)
		}
	}
}

func TestMalformedUploads(t *testing.T) {
	t.Parallel()
	w := newFilesWorld(t, 2)
	w.mustApply(shippedShop)
	admin := w.grant(access.Grant{Name: "admin", Role: access.Admin})
	ask, digest, other := w.nodes[1].tls(t), w.digest(), "sha256:"+strings.Repeat("a", 64)
	manifest := string(must(must(upload.Remote{Client: w.client(), Tree: "shop"}.Manifest(t.Context(), digest))(t).Encode())(t))
	for _, c := range []struct {
		method, path, body string
		want               int
	}{
		{"PUT", "shop/files/" + other + "/manifest", manifest, 400},
		{"PUT", "shop/files/" + other + "/manifest", "", 400},
		{"PUT", "shop/files/nonsense/manifest", manifest, 400},
		{"PUT", "shop/files/" + other + "/manifest?base=" + digest, manifest, 400},
		{"GET", "shop/files/" + other + "/fingerprints", "", 409},
		{"PUT", "..%2Fx/files/" + digest + "/manifest", manifest, 400},
		{"POST", "shop/files/" + other + "/plan", "nonsense", 400},
		{"POST", "shop/files/" + other + "/blocks", string(blocksOfNoise(16)), 409},
		{"POST", "shop/files/" + other + "/finish", "", 409},
		{"POST", "shop/files/" + digest + "/read", `{"blocks":"!"}`, 400},
		{"POST", "shop/files/stage", `{}`, 400},
		{"POST", "shop/files/stage", `{"digests":["x"]}`, 400},
		{"POST", "..%2Fx/files/stage", `{"digests":["` + digest + `"]}`, 400},
		{"POST", "other/files/stage", fmt.Sprintf(`{"file":%q}`, shippedShop), 400},
	} {
		if code, body := ask(c.method, "/v1/trees/"+c.path, c.body, admin); code != c.want {
			t.Errorf("%s %s: %d %s", c.method, c.path, code, body)
		}
	}
}

func TestBackupWithFiles(t *testing.T) {
	t.Parallel()
	w := newFilesWorld(t, 2)
	data := blocksOfNoise(4)
	w.write("build/data", data)
	w.mustApply(shippedShop)
	w.write("build/api", []byte("#!/bin/bash\n"))
	w.mustApply(shippedShop)
	w.mustApply(strings.Replace(shippedShop, "shop", "mill", 1))
	var sealed, saved bytes.Buffer
	if err := w.client().SaveSnapshot(t.Context(), &sealed); err != nil {
		t.Fatal(err)
	}
	needs := must(clusterbackup.NeedsOf(sealed.Bytes()))(t)
	absent := clusterbackup.Folder{Tree: "shop", Digest: "sha256:" + strings.Repeat("a", 64)}
	missing := must(clusterbackup.Save(t.Context(), w.client(), &saved, sealed.Bytes(), append(needs.Folders, absent), func(string) {}))(t)
	if len(needs.Folders) != 3 || needs.Folders[2].Current || !slices.Equal(missing, []clusterbackup.Folder{absent}) || saved.Len() > sealed.Len()+len(data)+2000 {
		t.Fatalf("%+v, missing %+v, %d bytes", needs, missing, saved.Len())
	}

	fresh := newFilesWorld(t, 2)
	b := must(clusterbackup.Open(t.Context(), bytes.NewReader(saved.Bytes())))(t)
	must(upload.Deliver(t.Context(), fresh.client(), b.Deliveries(), func(string) {}, nil))(t)
	if !bytes.Equal(b.Snapshot, sealed.Bytes()) || fresh.holders(needs.Folders[1].Digest) != 2 || fresh.holders(needs.Folders[2].Digest) != 2 {
		t.Error("the new cluster lacks something")
	}
}
