package api_test

import (
	"bytes"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/remote/clusterbackup"
	"github.com/selfware/selfware/internal/storage/fileapi"
)

var (
	imageDigest   = "sha256:" + strings.Repeat("a", 64)
	mountDigest   = "sha256:" + strings.Repeat("b", 64)
	uploadedImage = `image: {name: "app:1", digests: {amd64: "` + imageDigest + `"}}`
)

func shopWithKeys(keys string) string { return "{name: shop, children: [{id: api, " + keys + "}]}" }

func TestImageThatWasNotUploadedIsRefused(t *testing.T) {
	t.Parallel()
	w := newFilesWorld(t, 1)
	before := w.lastIndex()
	for keys, want := range map[string]string{
		"image: app":                          `the image "app" of shop/api has no digests`,
		uploadedImage + ", mounts: {/a: ./a}": "a mount of shop/api is a path",
		uploadedImage + ", expose: true":      "shop/api has `expose: true`",
	} {
		_, err := w.client().Apply(t.Context(), "shop", shopWithKeys(keys), "")
		wantCode(t, err, apitype.CodeBadRequest, want, "selfware-node apply")
		if p := must(w.client().Plan(t.Context(), shopWithKeys(keys)))(t); !strings.Contains(p.Refusal, want) {
			t.Errorf("%s: the plan is %+v", keys, p)
		}
	}
	if w.lastIndex() != before {
		t.Error("something was applied")
	}
}

func TestImageIsListedShownAndSaved(t *testing.T) {
	t.Parallel()
	w := newFilesWorld(t, 1)
	keys := uploadedImage + `, entrypoint: sh, run: a.sh, mounts: {/a.sh: {digest: "` + mountDigest + `", file: a.sh}, /b: {host: /b}}`
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, shopWithKeys(keys))})

	want := []fileapi.CurrentFiles{
		{Path: "shop/api", Arch: "amd64", Digest: imageDigest, Image: "app:1"},
		{Path: "shop/api", Digest: mountDigest, Mount: "/a.sh", File: "a.sh"},
	}
	body := must(w.client().Stream(t.Context(), http.MethodGet, "/v1/trees/shop/files", nil, "", nil))(t)
	defer body.Close()
	var files fileapi.TreeFiles
	if err := json.NewDecoder(body).Decode(&files); err != nil || !slices.Equal(files.Current, want) {
		t.Errorf("the folders are %+v (%v), want %+v", files.Current, err, want)
	}
	if y := must(w.client().Why(t.Context(), "shop/api"))(t); y.Child.Image != "app:1" || !slices.Equal(y.Command, []string{"sh", "a.sh"}) {
		t.Errorf("why says %+v", y)
	}
	var sealed bytes.Buffer
	if err := w.client().SaveSnapshot(t.Context(), &sealed); err != nil {
		t.Fatal(err)
	}
	saved := []clusterbackup.Folder{{Tree: "shop", Digest: imageDigest, Current: true}, {Tree: "shop", Digest: mountDigest, Current: true}}
	if got := must(clusterbackup.NeedsOf(sealed.Bytes()))(t).Folders; !slices.Equal(got, saved) {
		t.Errorf("a backup needs %+v, want %+v", got, saved)
	}
}
