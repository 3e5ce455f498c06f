package volume

import (
	"path/filepath"

	"github.com/selfware/selfware/internal/wire/diskreport"
)

// ListConsumers returns the folders of all copies of volumes in a store, whichever node they belong to.
func ListConsumers(store string) []diskreport.Consumer {
	all := []diskreport.Consumer{{Kind: diskreport.Deleting, Folder: filepath.Join(store, discardedFolder)}}
	add := func(kind diskreport.Kind, copies []diskCopy) {
		for _, c := range copies {
			all = append(all, diskreport.Consumer{Kind: kind, Name: c.name, Folder: c.dir})
		}
	}
	place, incoming := Place{Store: store}, filepath.Join(store, incomingFolder)
	add(diskreport.Volume, place.listInstalled())
	add(diskreport.Retired, place.listRetired())
	for _, owner := range listNames(incoming) {
		add(diskreport.Incoming, listNumbered(filepath.Join(incoming, owner)))
	}
	for _, owner := range listNames(filepath.Join(store, backupsFolder)) {
		add(diskreport.Backup, listNumbered(filepath.Join(store, backupsFolder, owner)))
	}
	return all
}
