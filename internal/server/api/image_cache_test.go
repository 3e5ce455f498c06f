package api_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/remote/upload"
)

// fakeDocker is a command `docker` with one image, which counts its exports.
type fakeDocker struct {
	*filesWorld
	opts upload.Options
}

const daemonShop = "name: shop\nchildren: [{id: a, image: 'docker-daemon:app:1', user: app, expose: true}]\n"

func newFakeDocker(t *testing.T) fakeDocker {
	d := fakeDocker{newImageWorld(t), upload.Options{CacheDir: filepath.Join(t.TempDir(), "images")}}
	d.write("bin/docker", fmt.Appendf(nil, "#!/bin/sh\ncd '%s'\n[ $1 = save ] || exec cat id\necho >>exports\ncat app.tar\n", d.dir))
	t.Setenv("PATH", filepath.Join(d.dir, "bin")+":"+os.Getenv("PATH"))
	d.buildImage(t, "one")
	return d
}

func (d fakeDocker) buildImage(t *testing.T, version string) {
	d.write("app.tar", must(os.ReadFile(imageWithVersion(t, version).Archive(t, "example.com/app:1")))(t))
	d.write("id", fmt.Appendf(nil, `[{"Id": %q}]`, version))
}

// wantApply applies a tree, and checks its revision and how often the image was exported.
func (d fakeDocker) wantApply(t *testing.T, text string, revision, exports int) {
	t.Helper()
	d.write("exports", nil)
	done, _, err := d.apply(text, d.opts)
	got := len(must(os.ReadFile(filepath.Join(d.dir, "exports")))(t))
	if err != nil || int(done.Revision) != revision || got != exports {
		t.Fatalf("got revision %d after %d exports (error: %v), want %d after %d", done.Revision, got, err, revision, exports)
	}
}

func TestUnchangedLocalImageIsNotReadAgain(t *testing.T) {
	d := newFakeDocker(t)
	d.wantApply(t, daemonShop, 1, 1)
	d.wantApply(t, daemonShop, 1, 0)
	_, _, err := d.apply(strings.Replace(daemonShop, "user: app", "user: www", 1), d.opts)
	wantErrorText(t, err, "shop/a", `no user "www"`)

	d.buildImage(t, "two")
	d.wantApply(t, daemonShop, 2, 1)
	d.wantApply(t, strings.Replace(daemonShop, "id: a", "id: b", 1), 3, 0)
	d.buildImage(t, "one")
	d.wantApply(t, daemonShop, 4, 1)

	for _, path := range must(filepath.Glob(d.opts.CacheDir + "/*"))(t) {
		if err := os.Truncate(path, 20); err != nil {
			t.Fatal(err)
		}
	}
	d.wantApply(t, daemonShop, 4, 1)
	d.wantApply(t, daemonShop, 4, 0)
	d.opts.Pull = true
	d.wantApply(t, daemonShop, 4, 1)
}

func TestKnownImageIsNotSentAgainForAnotherTree(t *testing.T) {
	d := newFakeDocker(t)
	d.wantApply(t, daemonShop, 1, 1)
	blog := "name: blog\nchildren: [{id: a, image: 'docker-daemon:app:1'}]\n"
	deploy := must(upload.Prepare(t.Context(), d.client(), []upload.File{d.file(daemonShop), d.file(blog)}, d.opts))(t)
	defer deploy.Close()
	result, err := deploy.Submit(t.Context(), "", func(*client.Client) error { return nil })
	if err != nil || result.Sent != 0 {
		t.Errorf("sent %d bytes (error: %v)", result.Sent, err)
	}
}

func TestFormerlyShippedFileRestartsNoChildWithAVolume(t *testing.T) {
	d := newFakeDocker(t)
	d.write("code/old.env", []byte("A=1"))
	d.write("code/.selfwareignore", []byte("!/old.env"))
	file := d.file(strings.Replace(daemonShop, "expose: true", "volumes: {data: /data}, mounts: {/code: ./code}", 1))
	var warnings string
	d.opts.Warn = func(_, warning string) { warnings += warning + "\n" }
	for i, want := range []int{1, 1, 2} {
		d.write("code/main", fmt.Append(nil, want))
		if done, _, err := upload.Apply(t.Context(), d.client(), file, d.opts); err != nil || int(done.Revision) != want {
			t.Fatalf("apply %d gives revision %d (error: %v), want %d", i+1, done.Revision, err, want)
		}
		file.LeftOut = []string{filepath.Join(d.dir, "code/old.env")}
		file.FormerlyShipped, file.IsTracked = file.LeftOut, func(string) bool { return true }
	}
	if !strings.Contains(warnings, `"./code/old.env:/code/old.env:ro"`) {
		t.Errorf("no warning says how to ship the file: %s", warnings)
	}
}
