package api_test

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/internal/storage/store"
)

// A build is a folder with one file, so it takes two inodes.
const buildBytes = 128 << 10

// diskForBuilds has room for a number of builds above the reserve, which is more than a fifth of it.
func diskForBuilds(count int64) *store.Disk {
	size := 1<<30 + count*buildBytes + buildBytes/2
	return &store.Disk{Size: size, Free: size}
}

func diskWithInodes(free int64) *store.Disk {
	return &store.Disk{Size: 1 << 40, Free: 1 << 39, Inodes: 100, FreeInodes: free}
}

func (s *memberStore) subtractFiles(disk store.Disk) store.Disk {
	files, _ := filepath.Glob(s.dir + "/*/*/*/api") // the pattern is valid
	for _, path := range files {
		if info, err := os.Stat(path); err == nil {
			disk.Free -= info.Size()
			disk.FreeInodes -= 2
		}
	}
	return disk
}

// newRoomWorld has three nodes, and the revisions 1 to 4 of shop.
func newRoomWorld(t *testing.T) *filesWorld {
	t.Parallel()
	w := newFilesWorld(t, 3)
	for range 4 {
		w.rebuild("build")
		w.mustApply(shippedShop)
	}
	return w
}

// rebuild gives a folder new content.
func (w *filesWorld) rebuild(dir string) {
	data := make([]byte, buildBytes)
	rand.Read(data)
	w.write(dir+"/api", data)
}

func (w *filesWorld) wantRevisions(want ...int) {
	w.t.Helper()
	var got []int
	for _, v := range slices.Backward(must(w.client().Versions(w.t.Context(), "shop"))(w.t)) {
		got = append(got, v.Number)
	}
	if !slices.Equal(got, want) {
		w.t.Fatalf("the revisions are %v, want %v", got, want)
	}
}

func TestOldRevisionsGiveWay(t *testing.T) {
	for name, c := range map[string]struct {
		node string
		disk *store.Disk
		want []int
	}{
		"enough room":            {"NODE1ID", diskForBuilds(5), []int{1, 2, 3, 4, 5}},
		"leader":                 {"NODE1ID", diskForBuilds(4), []int{2, 3, 4, 5}},
		"smaller follower":       {"NODE2ID", diskForBuilds(3), []int{3, 4, 5}},
		"a fifth of the inodes":  {"NODE1ID", diskWithInodes(28), []int{2, 3, 4, 5}},
		"a fifth is not reached": {"NODE2ID", diskWithInodes(12), []int{3, 4, 5}},
		"nothing to gain":        {"NODE1ID", &store.Disk{Size: 100 << 30, Free: 10 << 30}, []int{1, 2, 3, 4, 5}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newRoomWorld(t)
			w.stores[c.node].emptyDisk.Store(c.disk)
			w.rebuild("build")
			var warnings string
			opts := upload.Options{Warn: func(_, text string) { warnings += text }}
			d := must(upload.Prepare(t.Context(), w.client(), []upload.File{w.file(shippedShop)}, opts))(t)
			defer d.Close()
			must(d.Previews(t.Context()))(t)
			w.wantRevisions(1, 2, 3, 4)
			if _, result, err := w.apply(shippedShop, opts); err != nil || len(result.Failures) > 0 {
				t.Fatal(result, err)
			}
			w.wantRevisions(c.want...)
			_, err := w.client().RevertTo(t.Context(), "shop", 1)
			isDropped := c.want[0] > 1
			if strings.Contains(warnings, "would no longer keep revision 1") != isDropped || strings.Contains(warnings, "no longer keeps revision 1") != isDropped {
				t.Errorf("the warnings are %q", warnings)
			}
			if isDropped {
				wantErrorText(t, err, "revision 1 of shop is not kept", "3, 4")
			}
			must(w.client().RevertTo(t.Context(), "shop", 3))(t)
		})
	}
}

func TestAdviceOfADeployWithoutRoom(t *testing.T) {
	const twoFolders = "name: shop\nupdate: none\nchildren: [{id: api, files: ./build, run: ./api}, {id: b, files: ./b, run: ./api}]\n"
	setDisks := func(w *filesWorld, disk *store.Disk, ids ...string) {
		for _, id := range ids {
			w.stores[id].emptyDisk.Store(disk)
		}
	}
	followers := []string{"NODE2ID", "NODE3ID"}
	for advice, c := range map[string]struct {
		nodes  []string
		disk   *store.Disk
		follow func(*filesWorld)
	}{
		"free disk space there, then": {followers, diskForBuilds(3), func(w *filesWorld) { setDisks(w, diskForBuilds(4), followers...) }},
		"needs 2 inodes more":         {followers, diskWithInodes(11), func(w *filesWorld) { setDisks(w, diskWithInodes(13), followers...) }},
		"raft transfer n2":            {[]string{"NODE1ID"}, diskForBuilds(3), func(w *filesWorld) { w.elect(w.nodes[1]) }},
	} {
		t.Run(advice, func(t *testing.T) {
			w := newRoomWorld(t)
			setDisks(w, c.disk, c.nodes...)
			w.rebuild("build")
			w.rebuild("b")
			_, _, err := w.apply(twoFolders, upload.Options{})
			t.Log(err)
			wantErrorText(t, err, advice, "the shipped files and images of shop", "nothing was applied")
			w.wantRevisions(1, 2, 3, 4)
			c.follow(w)
			w.mustApply(twoFolders)
		})
	}
}

func TestRoomOfOtherTrees(t *testing.T) {
	w := newRoomWorld(t)
	w.mustApply(strings.Replace(shippedShop, "shop", "staging", 1))
	shared := w.digest()
	w.stores["NODE1ID"].emptyDisk.Store(diskForBuilds(5))
	must(w.client().Delete(t.Context(), "staging"))(t)
	w.rebuild("build")
	w.mustApply(shippedShop)
	w.wantRevisions(1, 2, 3, 4, 5)
	if w.holders(shared) != 3 {
		t.Error("shop has lost the folder that the deleted tree had too")
	}

	w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Close: true}})
	ask, blog := w.nodes[1].tls(t), w.grant(access.Grant{Name: "ci", Role: access.Admin, Tree: "blog", As: "blog"})
	request := string(must(json.Marshal(fileapi.RoomRequest{
		File: "name: blog\nchildren: [{id: a, run: a}]", Folders: []fileapi.NewFolder{{Digest: shared, Bytes: buildBytes}},
	}))(t))
	_, body := ask("POST", "/v1/trees/blog/files/make-room?exact=true", request, blog)
	if !strings.Contains(body, "other trees") || strings.Contains(body, "shop") || strings.Contains(body, "raft transfer") {
		t.Errorf("a token for one tree gets %s", body)
	}
	if code, body := ask("POST", "/v1/trees/shop/files/make-room?exact=true", request, blog); code != http.StatusForbidden {
		t.Errorf("room in another tree: %d %s", code, body)
	}
	if code, body := ask("POST", "/v1/trees/shop/files/prune", "", blog); code != http.StatusForbidden {
		t.Errorf("pruning another tree: %d %s", code, body)
	}
}

func TestPruningAnotherTreeMakesRoom(t *testing.T) {
	w := newRoomWorld(t)
	blog := strings.Replace(shippedShop, "shop", "blog", 1)
	w.rebuild("build")
	w.stores["NODE1ID"].emptyDisk.Store(diskForBuilds(2))
	_, _, err := w.apply(blog, upload.Options{})
	wantErrorText(t, err, "`selfware-node rollout prune shop` (which frees only a part")
	w.stores["NODE1ID"].emptyDisk.Store(diskForBuilds(4))
	_, _, err = w.apply(blog, upload.Options{})
	wantErrorText(t, err, "the old revisions of shop with `selfware-node rollout prune shop`, ")
	w.wantRevisions(1, 2, 3, 4)

	for range 2 {
		must(upload.Remote{Client: w.client(), Tree: "shop"}.Prune(t.Context()))(t)
		w.wantRevisions(3, 4)
	}
	w.mustApply(blog)
	must(w.client().RevertTo(t.Context(), "shop", 3))(t)
	_, err = upload.Remote{Client: w.client(), Tree: "missing"}.Prune(t.Context())
	wantErrorText(t, err, "unknown tree")
}

func TestRoomIsTakenDuringADeploy(t *testing.T) {
	for _, builds := range []int64{2, 3} {
		t.Run(fmt.Sprint(builds, " builds fit"), func(t *testing.T) {
			w := newRoomWorld(t)
			w.rebuild("build")
			_, _, err := w.apply(shippedShop, upload.Options{Progress: func(waitingFor string) {
				if strings.HasPrefix(waitingFor, "the upload") {
					w.stores["NODE2ID"].emptyDisk.Store(diskForBuilds(builds))
					w.stores["NODE3ID"].emptyDisk.Store(diskForBuilds(builds))
				}
			}})
			if builds == 3 {
				w.wantRevisions(3, 4, 5)
				return
			}
			wantErrorText(t, err, "no room for the new files of shop")
			w.wantRevisions(1, 2, 3, 4)
			if used := -w.stores["NODE1ID"].subtractFiles(store.Disk{}).Free; used != 4*buildBytes {
				t.Errorf("the leader holds %d bytes after the refusal", used)
			}
		})
	}
}
