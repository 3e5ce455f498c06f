package oci

import (
	"os"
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
