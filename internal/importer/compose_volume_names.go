package importer

import (
	"maps"
	"slices"
)

// recordVolumeNames writes volume_names, in which the leader notices that a volume's name changes. A volume that has had a name
// keeps an entry, even while it has Compose's default name or the project does not use it.
func (p *composeProject) recordVolumeNames() {
	names := make(map[string]string)
	maps.Copy(names, p.flat.Running.VolumeNames)
	for _, v := range p.data.Volumes {
		if v.DockerName != "" && (v.NameInProject == "" || names[v.Name] != "") {
			names[v.Name] = v.DockerName
		}
	}
	if len(names) == 0 || p.isBelowLevel9() {
		return
	}
	for _, volume := range slices.Sorted(maps.Keys(names)) {
		p.d.rootKeys.findOrAddKey("volume_names").findOrAddKey(volume).value = yamlQuote(names[volume])
	}
}
