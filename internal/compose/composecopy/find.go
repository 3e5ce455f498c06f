package composecopy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os/exec"
	"slices"
	"strings"
	"sync"

	"github.com/selfware/selfware/internal/compose/composedata"
)

// Found says where the data for the volumes of a plan is.
type Found struct {
	Origins []Origin
	Empty   []Empty
}

// Origin is the data for one volume.
type Origin struct {
	// Volume is the name in the tree file.
	Volume string
	// Description says where the data is, for people.
	Description string
	write       func(context.Context, io.Writer) error
}

// Empty is a volume for which there is no data.
type Empty struct{ Volume, Why string }

// Find looks for the data of each volume of a plan.
func Find(ctx context.Context, plan *composedata.Plan) (found Found, err error) {
	docker, err := askDocker(ctx, plan)
	needsDocker := slices.ContainsFunc(plan.Volumes, func(v *composedata.Volume) bool { return v.DockerName != "" })
	isInstalled := !errors.Is(err, exec.ErrNotFound)
	switch {
	case err != nil && isInstalled && (needsDocker || !isStoppedDaemonMessage(err.Error())):
		return found, fmt.Errorf("%w; start Docker, and run this command as a user who may use it", err)
	case len(docker.running) > 0:
		return found, fmt.Errorf("its containers still run and may change it: %s; run `docker compose stop` first", strings.Join(docker.running, ", "))
	}
	for _, v := range plan.Volumes {
		name, why := docker.findVolume(v)
		switch {
		case v.Path != "" && v.HasContent:
			if err := checkReadable(v); err != nil {
				return found, explainReadError(err)
			}
			found.Origins = append(found.Origins, Origin{v.Name, v.Path, func(ctx context.Context, w io.Writer) error { return writeArchive(ctx, v, w) }})
		case v.Path != "":
			found.Empty = append(found.Empty, Empty{v.Name, v.Path + " is empty or does not exist"})
		case !isInstalled:
			found.Empty = append(found.Empty, Empty{v.Name, "docker is not installed here; if the project ran on another machine, run this command there"})
		case name == "":
			found.Empty = append(found.Empty, Empty{v.Name, why})
		default:
			write := func(ctx context.Context, w io.Writer) error { return writeDockerVolume(ctx, name, v.Subpath, w) }
			found.Origins = append(found.Origins, Origin{v.Name, "Docker's volume " + name, write})
		}
	}
	return found, nil
}

func explainReadError(err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%w; run this command as root", err)
	}
	return err
}

// Open returns the data as a tar archive. Close returns the error that has cut the archive short, if there was one.
func (o Origin) Open(ctx context.Context) io.ReadCloser {
	r, w := io.Pipe()
	ctx, cancel := context.WithCancel(ctx)
	a := &archive{PipeReader: r, cancel: cancel}
	a.writing.Go(func() {
		err := o.write(ctx, w)
		if ctx.Err() == nil && !errors.Is(err, io.ErrClosedPipe) {
			a.err = err
		}
		w.CloseWithError(cmp.Or(err, io.EOF))
	})
	return a
}

// archive is the result of Origin.Open.
type archive struct {
	*io.PipeReader
	cancel  context.CancelFunc
	writing sync.WaitGroup
	err     error
}

// Close implements io.Closer. It may be called more than once.
func (a *archive) Close() error {
	a.cancel()
	a.PipeReader.Close()
	a.writing.Wait()
	return a.err
}
