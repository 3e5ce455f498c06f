package composecopy

import (
	"archive/tar"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os/exec"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/compose/composedata"
)

// The labels that Compose gives to its containers.
const (
	projectLabel = "com.docker.compose.project"
	dirLabel     = "com.docker.compose.project.working_dir"
	serviceLabel = "com.docker.compose.service"
)

// dockerState is what Docker knows about a project.
type dockerState struct {
	volumes []string // of all projects
	running []string // the names of containers
	// mounted has the names of the volumes that the project's containers have, by service and path.
	mounted map[[2]string]string
}

// container is a part of the output of docker inspect.
type container struct {
	Name   string
	State  struct{ Running bool }
	Config struct{ Labels map[string]string }
	Mounts []struct{ Name, Destination string }
}

// askDocker finds the containers of a project by its name, or else by its folder, since it may have been started with -p.
func askDocker(ctx context.Context, plan *composedata.Plan) (state dockerState, err error) {
	ids, err := readFromDocker(ctx, nil, "ps", "--all", "--quiet", "--filter", "label="+projectLabel)
	if err != nil {
		return state, err
	}
	var containers []container
	if ids != "" {
		text, err := readFromDocker(ctx, nil, append([]string{"container", "inspect"}, strings.Fields(ids)...)...)
		if err := cmp.Or(err, json.Unmarshal([]byte(text), &containers)); err != nil {
			return state, err
		}
	}
	hasName := func(c container) bool { return c.Config.Labels[projectLabel] == plan.Project }
	isKnownByName := slices.ContainsFunc(containers, hasName)
	state.mounted = make(map[[2]string]string)
	for _, c := range containers {
		isInDir := c.Config.Labels[dirLabel] == plan.Dir
		if c.State.Running && (hasName(c) || isInDir) {
			state.running = append(state.running, strings.TrimPrefix(c.Name, "/"))
		}
		for _, m := range c.Mounts {
			key := [2]string{c.Config.Labels[serviceLabel], m.Destination}
			if hasName(c) || isInDir && !isKnownByName {
				state.mounted[key] = cmp.Or(state.mounted[key], m.Name) // the newest container comes first
			}
		}
	}
	names, err := readFromDocker(ctx, nil, "volume", "ls", "--quiet")
	state.volumes = strings.Fields(names)
	return state, err
}

// findVolume returns the name of Docker's volume that has the data of v, or else why there is none.
func (s dockerState) findVolume(v *composedata.Volume) (name, why string) {
	switch mounted := s.mounted[[2]string{v.Service, v.Target}]; {
	case slices.Contains(s.volumes, v.DockerName):
		return v.DockerName, ""
	case mounted != "":
		return mounted, ""
	case v.DockerName == "":
		return "", fmt.Sprintf("Docker has no container of %s with a volume at %s", v.Service, v.Target)
	}
	return "", "Docker has no volume " + v.DockerName + "; if the project has another name there, set COMPOSE_PROJECT_NAME"
}

// isStoppedDaemonMessage reports whether the docker command says that no daemon runs. Then no container runs either.
func isStoppedDaemonMessage(text string) bool {
	return strings.Contains(text, "daemon running") || strings.Contains(text, "daemon is running")
}

// writeDockerVolume writes a folder of a volume as a tar archive. Docker copies only out of containers, so it creates
// one that never runs, from an empty image, which needs no registry.
func writeDockerVolume(ctx context.Context, name, subpath string, w io.Writer) error {
	var empty bytes.Buffer
	if err := tar.NewWriter(&empty).Close(); err != nil {
		return err
	}
	image, err := readFromDocker(ctx, &empty, "import", "-")
	if err != nil {
		return err
	}
	defer removeFromDocker(ctx, "image", image)
	id, err := readFromDocker(ctx, nil, "create", "--network", "none", "--volume", name+":/data:ro", image, "none")
	if err != nil {
		return err
	}
	defer removeFromDocker(ctx, "container", id)
	return runDocker(ctx, nil, w, "cp", id+":"+path.Join("/data", subpath)+"/.", "-")
}

// removeFromDocker removes an image or a container, even if ctx has ended. If that fails, an empty one is left.
func removeFromDocker(ctx context.Context, kind, id string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 30*time.Second)
	defer cancel()
	_ = runDocker(ctx, nil, io.Discard, kind, "rm", id)
}

func readFromDocker(ctx context.Context, input io.Reader, args ...string) (string, error) {
	var output strings.Builder
	err := runDocker(ctx, input, &output, args...)
	return strings.TrimSpace(output.String()), err
}

func runDocker(ctx context.Context, input io.Reader, output io.Writer, args ...string) error {
	var complaint strings.Builder
	command := exec.CommandContext(ctx, "docker", args...)
	command.Stdin, command.Stdout, command.Stderr = input, output, &complaint
	err := command.Run()
	if err != nil && complaint.Len() > 0 {
		return fmt.Errorf("docker %s has failed: %.300q", args[0], strings.TrimSpace(complaint.String()))
	}
	return err
}
