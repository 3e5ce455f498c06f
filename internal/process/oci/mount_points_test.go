package oci

import (
	"errors"
	"os"
	"strings"
	"testing"
)

func TestOnlyVolumesGetMountPoints(t *testing.T) {
	for _, isVolume := range []bool{true, false} {
		dir := t.TempDir()
		addPointsInReadOnlyVolumes([]Mount{
			{Source: dir, Path: "/www", ReadOnly: true, IsVolume: isVolume}, {Source: ".", Path: "/www/css"}, {Source: "doc.go", Path: "/www/robots.txt"},
		})
		entries, _ := os.ReadDir(dir)
		if hasPoints := len(entries) == 2 && entries[0].IsDir() && entries[1].Type().IsRegular(); hasPoints != isVolume {
			t.Errorf("is a volume: %t, got %v", isVolume, entries)
		}
	}
}

func TestOnlyEmptyScratchPointsOfTheOtherKindAreRemoved(t *testing.T) {
	const file, folder = "doc.go", "."
	volume := t.TempDir()
	err := errors.Join(os.MkdirAll(volume+"/sub/was-folder", 0o755), os.MkdirAll(volume+"/full/a", 0o755), os.Mkdir(volume+"/folder", 0o755))
	for name, text := range map[string]string{"was-file": "", "file": "", "own": "data"} {
		err = errors.Join(err, os.WriteFile(volume+"/"+name, []byte(text), 0o644))
	}
	if err != nil {
		t.Fatal(err)
	}
	sources := map[string]string{"sub/was-folder": file, "was-file": folder, "full": file, "own": folder, "file": file, "folder": folder}
	mounts := []Mount{{Source: volume, Path: "/data", IsVolume: true}}
	for name, source := range sources {
		mounts = append(mounts, Mount{Source: source, Path: "/data/" + name, isScratch: true})
	}
	removeUnfitScratchPoints(mounts)
	for name := range sources {
		if _, err := os.Lstat(volume + "/" + name); (err != nil) != strings.Contains(name, "was-") {
			t.Errorf("looking for %s gives the error %v", name, err)
		}
	}
}
