package upload

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/wire/layout"
	"github.com/selfware/selfware/spec"
)

// listUserChangesBetween returns the risks of a deploy as text. before and after have the keys of the children a and b,
// separated by ";". owner is what the node says about the volume; it does not answer if that is nil.
func listUserChangesBetween(t *testing.T, before, after string, owner *fileapi.VolumeOwner) string {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if owner == nil || r.URL.Path != "/v1/trees/shop/volumes/up/owner" {
			http.NotFound(w, r)
			return
		}
		_ = json.NewEncoder(w).Encode(owner)
	}))
	defer node.Close()
	cl, err := client.New(client.Config{API: node.URL})
	if err != nil {
		t.Fatal(err)
	}
	d := newDeploy(cl, Options{Progress: func(string) {}, Warn: func(_, _ string) {}})
	defer d.Close()
	resolve := func(children string) *treeFile {
		text := "name: shop\nchildren:\n"
		for i, keys := range strings.Split(children, ";") {
			switch {
			case strings.Contains(keys, "volumes"):
			case strings.Contains(keys, "image"):
				keys += ", volumes: {up: {path: /up, shared: true}}"
			default:
				keys += ", volumes: {up: {shared: true}}"
			}
			text += fmt.Sprintf("  - {id: %c, run: [app], %s}\n", 'a'+i, keys)
		}
		file := &treeFile{cluster: oneNode(), storedImages: make(map[string]*imageView), imageViews: make(map[string]*imageView)}
		if file.spec, err = spec.Parse("", []byte(text)); err == nil {
			file.images = appendImageUses(nil, "shop", file.spec.Children)
			err = d.resolveTree(t.Context(), file)
		}
		if err != nil {
			t.Fatal(err)
		}
		return file
	}
	running, next := resolve(before), resolve(after)
	for _, u := range running.images {
		next.storedImages[u.child.Program.Container.Folders[0].Digest] = running.imageViews[u.path]
	}
	d.trees = []*treeFile{next}
	risks, err := d.ListUserChanges(t.Context(), risk.Comparison{Running: running.spec, Next: next.spec, Volumes: []string{"shop/up"}})
	if err != nil || len(risks.KeepHarmful()) != len(risks) {
		t.Fatalf("%v: %v", risks, err)
	}
	return strings.Trim(fmt.Sprint(risks), "[]")
}

func TestChangeOfAWritersUser(t *testing.T) {
	newImage := func(user string, ofFolder int) string {
		files := []imagetest.File{{Path: "/etc/passwd", Data: "app:x:5:5::/:\n"}, {Path: "/bin/chown"}, {Path: "/up/", UID: ofFolder}}
		archive := imagetest.Image{}.With(t, imagetest.Options{Files: files, Config: layout.Config{User: user}}).Archive(t, "example.com/app:1")
		return "image: docker-archive:" + archive
	}
	images := strings.NewReplacer("ROOT", newImage("", 0), "APP", newImage("app", 0), "OWNING", newImage("app", 5))
	ownedBy := func(uid uint32) *fileapi.VolumeOwner {
		return &fileapi.VolumeOwner{UID: layout.FirstID + uid, KnowsWriters: true}
	}
	const follows, locks = "so the files there get that owner", "which can lock it out"
	for _, test := range []struct {
		before, after string
		owner         *fileapi.VolumeOwner
		want          string
	}{
		{"ROOT; ROOT", "OWNING; ROOT", ownedBy(0), ""},
		{"ROOT; ROOT", "OWNING; APP", ownedBy(0), ""},
		{"ROOT; ROOT", "OWNING; ROOT", ownedBy(33), "`selfware-node exec --user 0 shop/a -- chown -hR 5 /up/.`"},
		{"ROOT; ROOT", "OWNING; ROOT", &fileapi.VolumeOwner{UID: layout.FirstID + 33, Empty: true}, ""},
		{"ROOT; ROOT", "OWNING; OWNING", nil, locks},
		{"ROOT; ROOT", "APP; APP", ownedBy(0), "b writes to the shared volume up, and its user changes from root to 5, " + follows},
		{"ROOT; ROOT", "APP; APP", ownedBy(5), ""},
		{"ROOT; ROOT", "APP; APP", &fileapi.VolumeOwner{UID: layout.FirstID + 5}, locks},
		{"APP; APP", `APP, user: "6"; APP`, ownedBy(5), "give the new user to b too"},
		{"APP; APP", `ROOT, user: "5"; OWNING`, nil, ""},
		{"APP; APP", "ROOT; APP", nil, ""},
		{"APP", `APP; APP, user: "6"`, nil, ""},
		{"APP; APP, volumes: {up: {path: /up, shared: true, read_only: true}}",
			`APP; APP, user: "6", volumes: {up: {path: /up, shared: true, read_only: true}}`, nil, ""},
		{"ROOT, volumes: {up: /up}", "APP, volumes: {up: /up}", nil, ""},
		{"user: www; user: www", "user: mail; user: mail", &fileapi.VolumeOwner{UID: 33, Name: "www"}, follows},
		{`user: "33"; user: www`, "user: www; user: www", &fileapi.VolumeOwner{UID: 33, Name: "www"}, ""},
		{"user: www; user: www", "user: mail; user: www", &fileapi.VolumeOwner{UID: 33, Name: "www"}, "`chown -hR mail`"},
	} {
		got := listUserChangesBetween(t, images.Replace(test.before), images.Replace(test.after), test.owner)
		expectMessage(t, fmt.Sprintf("%s -> %s, %+v", test.before, test.after, test.owner), got, test.want)
	}
}
