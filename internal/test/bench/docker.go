package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
)

// dockerProgram is the path of the command docker. It uses the daemon that DOCKER_HOST names, or else the default one.
type dockerProgram string

// containerName is the name of the benchmark's container. Two benchmarks on one machine have different names.
func containerName() string { return fmt.Sprint("selfware-bench-", os.Getpid()) }

func (d dockerProgram) runWith(ctx context.Context, args ...string) error {
	_, err := runCommand(newCommand(ctx, string(d), args...), nil)
	return err
}

// withDocker loads the archive of a build into Docker, and calls measure. If Docker is not installed or does not answer,
// measure gets "".
func (l *lab) withDocker(ctx context.Context, b *build, measure func(dockerProgram) error) error {
	docker := dockerProgram(l.findInstalledProgram("docker", "docker.io"))
	if docker == "" {
		return measure("")
	}
	if err := docker.runWith(ctx, "load", "--input", b.archive); err != nil {
		l.logProgress("going on without the comparison with Docker: %v", err)
		return measure("")
	}
	return errors.Join(measure(docker), docker.runWith(context.WithoutCancel(ctx), "rmi", imageName()))
}

// withContainer starts a container with these arguments of `docker run`, calls use, and removes the container.
func (d dockerProgram) withContainer(ctx context.Context, args []string, use func() error) error {
	err := d.runWith(ctx, append([]string{"run", "--detach", "--name", containerName()}, args...)...)
	if err == nil {
		err = use()
	}
	return errors.Join(err, d.runWith(context.WithoutCancel(ctx), "rm", "--force", containerName()))
}
