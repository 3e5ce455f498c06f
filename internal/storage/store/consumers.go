package store

import (
	"os"
	"path/filepath"

	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/wire/diskreport"
)

// ListConsumers returns the folders of the volumes, the shipped files and the images in the store at dir.
func ListConsumers(dir string) []diskreport.Consumer {
	all := volume.ListConsumers(dir)
	for _, area := range []string{filesDir, partialDir, manifestsDir} {
		trees, _ := os.ReadDir(filepath.Join(dir, area)) // it does not exist until it is needed
		for _, t := range trees {
			all = append(all, diskreport.Consumer{Kind: diskreport.Files, Name: t.Name(), Folder: filepath.Join(dir, area, t.Name())})
		}
	}
	return all
}
