package composecopy

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/compose/composedata"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// useFakeDocker makes a script the only docker command. With an empty script, there is none.
func useFakeDocker(t *testing.T, script string) {
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	if script != "" {
		must(t, os.WriteFile(filepath.Join(dir, "docker"), []byte("#!/bin/sh\n"+script), 0o700))
	}
}

// dockerWithContainer is the script of a Docker that has one container of the service db.
func dockerWithContainer(project string, isRunning bool) string {
	return fmt.Sprintf(`case $1 in
		ps|import|create) echo id;;
		volume) echo shop_files 0123;;
		cp) echo "part of $2"; echo the disk has failed >&2; exit 1;;
		container) echo '[{"Name": "/db-1", "State": {"Running": %t}, "Mounts": [{"Name": "0123", "Destination": "/data"}],
			"Config": {"Labels": {%q: %q, %q: "db"}}}]';;
		esac`, isRunning, projectLabel, project, serviceLabel)
}

func TestFindAsksDocker(t *testing.T) {
	const stopped = "echo Is the docker daemon running >&2; exit 1"
	named := []*composedata.Volume{{Name: "files", DockerName: "shop_files"}, {Name: "db-data", Service: "db", Target: "/data"}, {Name: "new", DockerName: "shop_new"}}
	folder := []*composedata.Volume{{Name: "state", Path: t.TempDir(), HasContent: true}}
	for _, c := range []struct {
		docker  string
		volumes []*composedata.Volume
		want    string
	}{
		{dockerWithContainer("shop", false), named, "copy files: Docker's volume shop_files. copy db-data: Docker's volume 0123. skip new: Docker has no volume shop_new"},
		{dockerWithContainer("other", true), named, "skip db-data: Docker has no container of db"},
		{dockerWithContainer("shop", true), folder, "still run and may change it: db-1"},
		{stopped, named, "start Docker"},
		{stopped, folder, "copy state"},
		{"echo permission denied >&2; exit 1", folder, "as a user who may use it"},
		{"", named, "skip files: docker is not installed"},
	} {
		useFakeDocker(t, c.docker)
		found, err := Find(t.Context(), &composedata.Plan{NamesInDocker: []string{"shop"}, Dir: "/srv/shop", Volumes: c.volumes}, c.volumes)
		got := fmt.Sprint(err, ". ")
		for _, origin := range found.Origins {
			got += fmt.Sprintf("copy %s: %s. ", origin.Volume, origin.Description)
		}
		for _, empty := range found.Empty {
			got += fmt.Sprintf("skip %s: %s. ", empty.Volume, empty.Why)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func openOnlyOrigin(t *testing.T, v *composedata.Volume) io.ReadCloser {
	plan := &composedata.Plan{NamesInDocker: []string{"shop"}, Volumes: []*composedata.Volume{v}}
	found, err := Find(t.Context(), plan, plan.Volumes)
	must(t, err)
	return found.Origins[0].Open(t.Context())
}

func TestArchiveSaysWhyItBrokeOff(t *testing.T) {
	useFakeDocker(t, dockerWithContainer("shop", false))
	archive := openOnlyOrigin(t, &composedata.Volume{DockerName: "shop_files", Subpath: "sub"})
	text, readErr := io.ReadAll(archive)
	if err := archive.Close(); readErr == nil || err == nil || !strings.Contains(err.Error(), "the disk has failed") || string(text) != "part of id:/0/sub/.\n" {
		t.Errorf("got %q, %v and %v", text, readErr, err)
	}
	must(t, openOnlyOrigin(t, &composedata.Volume{Path: t.TempDir(), HasContent: true}).Close()) // a refusal by the cluster is no fault of the archive
}

func TestArchivesOfFoldersAndFiles(t *testing.T) {
	useFakeDocker(t, "")
	dir, link := t.TempDir(), filepath.Join(t.TempDir(), "link")
	must(t, errors.Join(
		os.WriteFile(dir+"/a", []byte("data"), 0o600), os.Link(dir+"/a", dir+"/b"), os.Symlink("/etc", dir+"/c"),
		os.MkdirAll(dir+"/own/inner", 0o700), os.Symlink(dir, link),
	))
	for want, v := range map[string]*composedata.Volume{
		". a=data b=a c=/etc own": {Path: link, HasContent: true, Excluded: []string{"own"}},
		"b=data":                  {Path: dir + "/b", HasContent: true, IsFile: true},
	} {
		archive := openOnlyOrigin(t, v)
		var got []string
		entries := tar.NewReader(archive)
		for h, err := entries.Next(); err != io.EOF; h, err = entries.Next() {
			must(t, err)
			content, _ := io.ReadAll(entries)
			got = append(got, strings.TrimSuffix(h.Name+"="+h.Linkname+string(content), "="))
		}
		if err := archive.Close(); err != nil || strings.Join(got, " ") != want {
			t.Errorf("got %q and %v, want %q", got, err, want)
		}
	}
}
