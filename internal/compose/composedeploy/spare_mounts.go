package composedeploy

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// formatSpareMounts returns Compose settings that mount unused volumes at paths that no program reads. Each volume stays with
// its service, because the volumes of another service may be on another node. If that service is gone, the service of the
// volume created gets the mount.
func (p *Project) formatSpareMounts(unused []string, created string) string {
	before, after := ProgramsByService(p.Running), ProgramsByService(p.Tree)
	maps.DeleteFunc(before, func(service string, _ *tree.Program) bool { return after[service] == nil })
	mounts := make(map[string][]string)
	for _, name := range unused {
		service := findServiceWithVolume(before, name)
		if service == "" {
			service = findServiceWithVolume(after, created)
		}
		mounts[service] = append(mounts[service], fmt.Sprintf(`"%s:/old-%[1]s"`, name))
	}
	var services []string
	for _, service := range slices.Sorted(maps.Keys(mounts)) {
		services = append(services, service+": {volumes: ["+strings.Join(mounts[service], ", ")+"]}")
	}
	return "services: {" + strings.Join(services, ", ") + "}"
}

func findServiceWithVolume(programs map[string]*tree.Program, volume string) string {
	for _, service := range slices.Sorted(maps.Keys(programs)) {
		if slices.ContainsFunc(programs[service].Volumes, func(v tree.Volume) bool { return v.Name == volume }) {
			return service
		}
	}
	return ""
}
