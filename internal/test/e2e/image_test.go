package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// buildImage builds the image that all three nodes use. The first stage of the Dockerfile compiles
// everything without a cache, which takes minutes, so only make test-all runs that stage.
func (d *composed) buildImage() {
	d.t.Helper()
	d.must(5*time.Minute, "scripts/build-base-images.sh", "--make")
	if need.IsTestAll() {
		return // the README's "up --build" builds it
	}
	dir := d.t.TempDir()
	programs := filepath.Join(dir, "programs")
	d.must(5*time.Minute, "env", "CGO_ENABLED=0", "go", "build", "-trimpath", "-o", programs+"/", "./examples/shopd")
	d.must(time.Minute, "cp", lab.Binary(d.t), programs)
	d.must(time.Minute, "cp", "-r", "examples", dir)
	if err := os.WriteFile(filepath.Join(dir, "Dockerfile"), []byte(d.dockerfileWithoutCompiler()), 0o644); err != nil {
		d.t.Fatal(err)
	}
	d.must(5*time.Minute, "docker", "build", "-q", "-t", d.image, dir)
}

// dockerfileWithoutCompiler returns the project's Dockerfile with a first stage that only copies the
// folder "programs".
func (d *composed) dockerfileWithoutCompiler() string {
	d.t.Helper()
	const firstStage, lastStage = "\nFROM ${GO_IMAGE} AS build\n", "\nFROM ${RUN_IMAGE}\n"
	text, err := os.ReadFile(filepath.Join(lab.Root(), "Dockerfile"))
	if err != nil {
		d.t.Fatal(err)
	}
	arguments, stages, _ := strings.Cut(string(text), firstStage)
	_, steps, found := strings.Cut(stages, lastStage)
	if !found {
		d.t.Fatalf("the Dockerfile does not have the lines %q and %q", firstStage, lastStage)
	}
	return arguments + firstStage + "COPY programs/selfware-node /out/usr/local/bin/\nCOPY programs/shopd /out/\n" + lastStage + steps
}
