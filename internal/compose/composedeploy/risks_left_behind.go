package composedeploy

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os/exec"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/compose/composecopy"
	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/view"
)

// This file finds the data of this machine that stays behind when services move from Compose to the cluster.
//
// All services move at the first deploy. A service that a later deploy adds has usually only been tried here, and its data is
// of no value. It moves only if it ran here before the first deploy, as a database that follows its application does.

const (
	// askTimeout limits the wait for Docker's lists of containers and volumes.
	askTimeout = 10 * time.Second
	// readTimeout limits the look into the volumes. Those that are left count as having data.
	readTimeout = 20 * time.Second
)

// ListDataLeftBehind returns the volumes that start empty although this machine has data for them. Call CheckVolumes first.
// fetchFirstDeploy returns when the running tree was first deployed, or the zero time. If Docker does not answer, the risks
// are only those of folders, and warning says so.
func (p *Project) ListDataLeftBehind(ctx context.Context, fetchFirstDeploy func() time.Time) (risks risk.List, warning string) {
	services, isFirst := p.listNewServicesWithMounts(), len(p.Running.Children) == 0
	var firstDeploy time.Time
	if len(services) > 0 && !isFirst {
		firstDeploy = fetchFirstDeploy()
	}
	if len(services) == 0 || !isFirst && firstDeploy.IsZero() {
		return nil, ""
	}
	askCtx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	docker, err := composecopy.AskDocker(askCtx, p.Data)
	if askCtx.Err() != nil && err != nil {
		err = fmt.Errorf("it has not answered for %v", askTimeout)
	}
	if !isFirst {
		services = slices.DeleteFunc(services, func(name string) bool { return !docker.HadServiceBefore(name, firstDeploy) })
	}
	volumes := p.listEmptyVolumesOf(services)
	needsDocker := slices.ContainsFunc(volumes, func(v *composedata.Volume) bool { return v.Path == "" })
	if needsDocker && err != nil && !errors.Is(err, exec.ErrNotFound) {
		warning = "cannot tell whether Docker has data for the new volumes: " + err.Error()
	}
	for _, v := range volumes {
		if file := p.Data.FindUntrackedFile(v); file != "" {
			risks.AddHarmful(risk.DataLeftBehind, fmt.Sprintf("the volume %s starts without the data in %q on this machine, such as %q",
				v.Name, p.relativePath(v.Path), p.relativePath(file)), p.adviseImport(v))
		}
	}
	return append(risks, p.listDataInDocker(ctx, docker, services, volumes)...), warning
}

// listDataInDocker is the part of ListDataLeftBehind for Docker's volumes. volumes are those that some services get empty.
func (p *Project) listDataInDocker(ctx context.Context, docker composecopy.Docker, services []string, volumes []*composedata.Volume) (risks risk.List) {
	var folders []composecopy.Folder
	var ifNotEmpty risk.List // one for each folder
	for _, v := range volumes {
		name, _ := docker.FindVolume(v)
		isFromImage := v.DockerName == "" && composedata.IsToolFolder(v.Target)
		if v.Path == "" && name != "" && !isFromImage {
			folders = append(folders, composecopy.Folder{Volume: name, Subpath: v.Subpath})
			change := fmt.Sprintf("the volume %s starts without the data in Docker's volume %s", v.Name, name)
			ifNotEmpty = append(ifNotEmpty, view.Risk{Change: change, Remedy: p.adviseImport(v)})
		}
	}
	for _, n := range docker.ListNestedVolumes() {
		if slices.Contains(services, n.Service) && (n.Outer == nil || slices.Contains(volumes, n.Outer)) {
			folders = append(folders, n.Folder)
			change := n.Describe() + ", so the service starts without that data"
			ifNotEmpty = append(ifNotEmpty, view.Risk{Change: change, Remedy: n.Advise() + ", and apply again to get the command that copies it"})
		}
	}
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	empty := composecopy.FindEmptyFolders(ctx, folders)
	for i, r := range ifNotEmpty {
		if !slices.Contains(empty, folders[i]) {
			risks.AddHarmful(risk.DataLeftBehind, r.Change, r.Remedy)
		}
	}
	return risks
}

// listNewServicesWithMounts returns the names of the services that have mounts, and that the running tree lacks.
func (p *Project) listNewServicesWithMounts() (names []string) {
	running := ProgramsByService(p.Running)
	for _, id := range slices.Sorted(maps.Keys(ProgramsByService(p.Tree))) {
		if running[id] == nil && len(p.listMountsOf(id)) > 0 {
			names = append(names, p.Services[id].Name)
		}
	}
	return names
}

// listEmptyVolumesOf returns the volumes that the deploy creates for some services.
func (p *Project) listEmptyVolumesOf(services []string) (volumes []*composedata.Volume) {
	for _, name := range services {
		for _, m := range p.Data.Mounts[name] {
			if m.Kind == composedata.Data && p.startsEmpty(m.Volume) && !slices.Contains(volumes, m.Volume) {
				volumes = append(volumes, m.Volume)
			}
		}
	}
	return volumes
}

func (p *Project) adviseImport(v *composedata.Volume) string {
	return "stop the project's containers, and copy the data with `" + p.formatImportCommand(v) + "`"
}
