package composecopy

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/compose/composedata"
)

// This file finds the containers and the volumes that Docker has for a project.

// The labels that Compose gives to its containers.
const (
	projectLabel = "com.docker.compose.project"
	dirLabel     = "com.docker.compose.project.working_dir"
	serviceLabel = "com.docker.compose.service"
	oneOffLabel  = "com.docker.compose.oneoff"
)

// Docker is what Docker knows about a project. The zero value has no containers and no volumes.
type Docker struct {
	plan       *composedata.Plan
	project    string      // the name under which Docker has it
	volumes    []string    // of all projects
	running    []string    // the names of containers
	containers []container // of its services, the newest first
}

// container is a part of the output of docker inspect.
type container struct {
	Name    string
	Created time.Time
	State   struct{ Running bool }
	Config  struct{ Labels map[string]string }
	Mounts  []struct{ Name, Destination string }
}

func (c container) serviceName() string { return c.Config.Labels[serviceLabel] }

// AskDocker finds the containers of a project by its name, or else by its folder, since it may have been started with -p.
func AskDocker(ctx context.Context, plan *composedata.Plan) (Docker, error) {
	all, err := listContainers(ctx)
	if err != nil {
		return Docker{}, err
	}
	names, err := readFromDocker(ctx, nil, "volume", "ls", "--quiet")
	if err != nil {
		return Docker{}, err
	}
	d := Docker{plan: plan, volumes: strings.Fields(names)}
	d.project = d.chooseProjectName(all)
	hasName := func(c container) bool { return c.Config.Labels[projectLabel] == d.project }
	isKnownByName := slices.ContainsFunc(all, hasName)
	for _, c := range all {
		isInDir := c.Config.Labels[dirLabel] == plan.Dir
		if c.State.Running && (hasName(c) || isInDir) {
			d.running = append(d.running, c.Name)
		}
		if (hasName(c) || isInDir && !isKnownByName) && c.Config.Labels[oneOffLabel] != "True" {
			d.containers = append(d.containers, c)
		}
	}
	return d, nil
}

// listContainers returns the containers of all Compose projects, the newest first.
func listContainers(ctx context.Context) (all []container, _ error) {
	ids, err := readFromDocker(ctx, nil, "ps", "--all", "--quiet", "--filter", "label="+projectLabel)
	if err != nil || ids == "" {
		return nil, err
	}
	text, err := readFromDocker(ctx, nil, append([]string{"container", "inspect"}, strings.Fields(ids)...)...)
	if err := cmp.Or(err, json.Unmarshal([]byte(text), &all)); err != nil {
		return nil, err
	}
	for i := range all {
		all[i].Name = strings.TrimPrefix(all[i].Name, "/")
	}
	return all, nil
}

// chooseProjectName returns the first name of the project for which Docker has containers, or else volumes.
func (d Docker) chooseProjectName(all []container) string {
	names := d.plan.NamesInDocker
	for _, name := range names {
		if slices.ContainsFunc(all, func(c container) bool { return c.Config.Labels[projectLabel] == name }) {
			return name
		}
	}
	for _, name := range names {
		exists := func(v *composedata.Volume) bool { return slices.Contains(d.volumes, name+"_"+v.NameInProject) }
		if slices.ContainsFunc(d.plan.Volumes, exists) {
			return name
		}
	}
	return names[0]
}

// FindVolume returns the name of Docker's volume that has the data of v, or else why there is none.
func (d Docker) FindVolume(v *composedata.Volume) (name, why string) {
	name = v.DockerName
	if v.NameInProject != "" {
		name = d.project + "_" + v.NameInProject
	}
	if slices.Contains(d.volumes, name) {
		return name, ""
	}
	for _, c := range d.containers {
		for _, m := range c.Mounts {
			if c.serviceName() == v.Service && m.Destination == v.Target && m.Name != "" {
				return m.Name, ""
			}
		}
	}
	if name == "" {
		return "", fmt.Sprintf("Docker has no container of %s with a volume at %s", v.Service, v.Target)
	}
	return "", "Docker has no volume " + name + "; if the project has another name there, set COMPOSE_PROJECT_NAME"
}

// HadServiceBefore reports whether Docker has a container of a service that was created before a time.
func (d Docker) HadServiceBefore(service string, t time.Time) bool {
	return slices.ContainsFunc(d.containers, func(c container) bool { return c.serviceName() == service && c.Created.Before(t) })
}

// NestedVolume is an anonymous volume that Docker has put inside a mount, for a VOLUME of the image. Its data is not in the
// source of that mount, and no volume of the tree stands for it.
type NestedVolume struct {
	Folder
	// Container is of Service, and has the volume at Target.
	Container, Service, Target string
	// Outer is the volume of the mount around it, or nil.
	Outer *composedata.Volume
}

// ListNestedVolumes returns the nested volumes of the project. They may be empty.
func (d Docker) ListNestedVolumes() []NestedVolume {
	found, isAnonymous := make(map[string]NestedVolume), regexp.MustCompile(`^[0-9a-f]{64}$`).MatchString
	for _, c := range d.containers {
		for _, m := range c.Mounts {
			outer := findInnermostMount(d.plan.Mounts[c.serviceName()], m.Destination)
			isListed := outer.Kind == composedata.Data && outer.Target == m.Destination && outer.Volume.Path == ""
			mayBeLost := outer.Kind == composedata.Other || outer.Kind == composedata.Scratch || composedata.IsToolFolder(m.Destination)
			if isAnonymous(m.Name) && !isListed && !mayBeLost {
				found[m.Name] = NestedVolume{Folder{Volume: m.Name}, c.Name, c.serviceName(), m.Destination, outer.Volume}
			}
		}
	}
	return slices.SortedFunc(maps.Values(found), func(a, b NestedVolume) int {
		return cmp.Or(strings.Compare(a.Container, b.Container), strings.Compare(a.Target, b.Target))
	})
}

// findInnermostMount returns the mount that shows a path in a container, or the zero value.
func findInnermostMount(mounts []composedata.Mount, target string) (found composedata.Mount) {
	for _, m := range mounts {
		if paths.IsWithin(target, m.Target) && len(m.Target) > len(found.Target) {
			found = m
		}
	}
	return found
}

// Describe says where the data is.
func (n NestedVolume) Describe() string {
	return fmt.Sprintf("Docker keeps %s of %s in an anonymous volume, and not in the mount around it", n.Target, n.Service)
}

// Advise says how the tree gets a volume for the data.
func (n NestedVolume) Advise() string {
	return fmt.Sprintf("add `%q` to the volumes of %s", strings.ReplaceAll(n.Target, "$", "$$"), n.Service)
}
