package api_test

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/layout"
)

// newImageWorld returns a world in which the test can upload images. Its stores must be able to set their owners.
func newImageWorld(t *testing.T) *filesWorld {
	need.Root(t)
	if runtime.GOARCH != "amd64" {
		t.Skip("the stores of a filesWorld are for amd64")
	}
	return newFilesWorld(t, 2)
}

func imageWithVersion(t *testing.T, version string) imagetest.Image {
	return imagetest.Image{}.With(t, imagetest.Options{
		Files: []imagetest.File{
			{Path: "/app", Data: "#!/bin/sh\n# " + version}, {Path: "/large", Data: string(blocksOfNoise(4))}, {Path: "/etc/passwd", Data: "app:x:5:5::/:\n"},
		},
		Config: layout.Config{Cmd: []string{"/app"}, StopSignal: "SIGQUIT", ExposedPorts: []string{"80/tcp"}},
	})
}

func TestImageStaysPinnedUntilItIsPulled(t *testing.T) {
	need.NotShort(t)
	w := newImageWorld(t)
	registry := imagetest.Serve(t, nil)
	t.Setenv("DOCKER_CONFIG", registry.DockerConfig)
	name := registry.Push(t, "app:1", imageWithVersion(t, "one").InIndex())
	text := fmt.Sprintf("name: shop\nchildren:\n- {id: a, image: %q, user: app, expose: true}\n", name)
	w.mustApply(text)
	first := w.digest()

	registry.Push(t, "app:1", imageWithVersion(t, "two"))
	if done, _ := w.mustApply(text); done.Revision != 1 || w.digest() != first {
		t.Errorf("the tag has moved, and apply says %+v", done)
	}
	d := must(upload.Prepare(t.Context(), w.client(), []upload.File{w.file(text)}, upload.Options{Pull: true}))(t)
	defer d.Close()
	p := must(d.Previews(t.Context()))(t)[0][0]
	if !p.Image || p.ReplacesImage != name || p.Replaces != first || p.Bytes > 100 || fmt.Sprint(p.Changes) != "[{change /app}]" {
		t.Errorf("the preview is %+v", p)
	}
	_, result, err := w.apply(text, upload.Options{Pull: true})
	if err != nil || result.Sent != p.Bytes || w.digest() != p.Digest || !strings.HasPrefix(d.Summary(result), "Uploaded "+name+" for amd64: ") {
		t.Errorf("with --pull: %+v, %v, %s", result, err, d.Summary(result))
	}

	registry.Stop()
	w.mustApply(text + fmt.Sprintf("- {id: b, image: %q}\n", name))
	stored := must(w.client().Spec(t.Context(), "shop"))(t)
	if strings.Count(stored, p.Digest) != 2 || strings.Count(stored, "SIGQUIT") != 2 || !strings.Contains(stored, layout.LoopbackIP("shop/a")+":80") {
		t.Errorf("the tree is\n%s", stored)
	}
	if done, _ := w.mustApply(stored); done.Revision != 3 {
		t.Errorf("the stored tree gives %+v", done)
	}
	_, _, err = w.apply(strings.Replace(text, "user: app", "user: www", 1), upload.Options{})
	wantErrorText(t, err, "shop/a", `no user "www"`)
}

func TestOperatorPlansWithTheImageOfTheRegistry(t *testing.T) {
	need.NotShort(t)
	w := newImageWorld(t)
	registry := imagetest.Serve(t, nil)
	t.Setenv("DOCKER_CONFIG", registry.DockerConfig)
	text := fmt.Sprintf("name: shop\nchildren: [{id: a, image: %q, expose: true}]", registry.Push(t, "app:1", imageWithVersion(t, "one")))
	w.mustApply(text)
	registry.Push(t, "app:1", imageWithVersion(t, "two"))
	w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Close: true}})
	w.grant(access.Grant{Name: "operator", Role: access.Operate})
	web := httptest.NewTLSServer(w.nodes[0].server.Handler())
	defer web.Close()
	operator := must(client.New(client.Config{API: web.URL, HTTP: web.Client(), Credential: "operator", Timeout: poll.Deadline}))(t)
	defer operator.Close()
	warnings := ""
	d := must(upload.Prepare(t.Context(), operator, []upload.File{w.file(text)}, upload.Options{Warn: func(_, warning string) { warnings += warning }}))(t)
	defer d.Close()
	if plan := must(d.Plans(t.Context()))(t)[0]; len(plan.Changes) > 0 || !strings.Contains(warnings, "settings of the newer image") {
		t.Errorf("the plan is %+v, with the warnings %q", plan, warnings)
	}
}

func TestMountsAreUploaded(t *testing.T) {
	t.Parallel()
	w := newImageWorld(t)
	w.write("site.conf", []byte("listen 80"))
	if err := os.Mkdir(filepath.Join(w.dir, "empty"), 0o755); err != nil {
		t.Fatal(err)
	}
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "tool") }))
	defer site.Close()
	text := fmt.Sprintf(`{name: shop, children: [{id: a, image: "docker-archive:%s", mounts: {/build: build, /conf: site.conf, /empty: empty, /tool: {url: "%s/t", sha256: "%x"}}}]}`,
		imageWithVersion(t, "one").Archive(t, "example.com/app:1"), site.URL, sha256.Sum256([]byte("tool")))
	w.mustApply(text)
	var got []string
	for _, c := range must(upload.Remote{Client: w.client(), Tree: "shop"}.Describe(t.Context()))(t).Current {
		got = append(got, fmt.Sprint(c.Mount, ":", c.File, ":", c.Present))
	}
	if want := "[::true /build::true /conf:site.conf:true /empty::true /tool:t:true]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
	site.Close()
	if done, result := w.mustApply(text); done.Revision != 1 || result.Sent != 0 {
		t.Errorf("the second apply: %+v, %+v", done, result)
	}
}
