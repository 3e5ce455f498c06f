package upload

import (
	"runtime"
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/remote/image"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/tree"
)

func TestChangedFilesBehindAVolume(t *testing.T) {
	p := &tree.Program{
		Volumes:   []tree.Volume{{Name: "html", Path: "/www"}},
		Container: &tree.Container{Mounts: []tree.Mount{{Path: "/www/mounted"}}},
	}
	list := func(version string) map[string]*folder.Entry {
		archive := imagetest.Image{}.With(t, imagetest.Options{Files: []imagetest.File{
			{Path: "/www", Link: "srv"}, {Path: "/srv/same", Data: "same"}, {Path: "/srv/lib/code", Data: version},
			{Path: "/srv/link", Link: version}, {Path: "/srv/only-" + version}, {Path: "/srv/empty-" + version + "/"},
			{Path: "/srv/mounted", Data: version}, {Path: "/srv2/outside", Data: version},
		}}).Archive(t, "example.com/app:1")
		reader := image.NewReader(func(string) {})
		defer reader.Close()
		read, err := reader.Read(t.Context(), "docker-archive:"+archive, "", runtime.GOARCH)
		if err != nil {
			t.Fatal(err)
		}
		return listFilesBehind(read.Manifest, p, p.Volumes[0])
	}
	if got, want := listChangedFiles(list("1"), list("2")), []string{"lib/code", "link", "only-1", "only-2"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
