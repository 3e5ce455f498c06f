package composedeploy

import (
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/internal/remote/image"
	"github.com/selfware/selfware/internal/syntax/composeenv"
	"github.com/selfware/selfware/tree"
)

// TestAppBuilds in internal/test/daemontest runs real builds.

// loadWeb returns a project whose only service has these keys.
func loadWeb(t *testing.T, keys string) *Project {
	dir := t.TempDir()
	project, err := compose.Load(compose.Input{
		Dir: dir, Name: "compose.yaml", Text: "services: {web: {" + keys + "}}", LookUpEnv: composeenv.FromMap(map[string]string{"A": "$1"}),
	})
	if err != nil {
		t.Fatal(err)
	}
	data, err := composedata.NewRepeatable(project, dir, nil)
	if err != nil {
		t.Fatal(err)
	}
	return &Project{Compose: project, Dir: dir, Data: data, Tree: tree.Spec{Name: "shop"}, Builds: []Build{{project.Services[0], "shop-web:latest"}}}
}

func TestBuildGetsTheNodesPlatformAndTheProjectsVariables(t *testing.T) {
	p := loadWeb(t, "build: {args: [A, B=3.10, C], platforms: [linux/amd64, linux/arm64/v8], ulimits: {nofile: {soft: 9, hard: -1}}}")
	arch := mostCommon(map[string]string{"n1": "amd64", "n2": "arm64", "n3": "arm64"})
	file, _ := p.formatBuildFile(p.planBuilds(nil), []string{arch})
	for _, want := range []string{`["linux/arm64/v8"]`, ":for-shop.", `"args": {"A": "$$1", "B": "3.10"}`, `{"soft": 9, "hard": -1}`} {
		if !strings.Contains(file, want) {
			t.Errorf("want %s in %s", want, file)
		}
	}
}

func TestBuildWithoutDockerNamesTheServicePrintably(t *testing.T) {
	p := loadWeb(t, "build: .")
	p.Builds[0].Name = "web\x1b[2J"
	t.Setenv("PATH", p.Dir)
	if _, err := p.BuildImages(t.Context(), nil, io.Discard); err == nil || !strings.Contains(err.Error(), `web\x1b[2J: neither`) {
		t.Errorf("got %q", err)
	}
}

func TestFailedBuildNamesAnotherPlatform(t *testing.T) {
	tools := t.TempDir()
	if err := os.WriteFile(tools+"/docker", []byte("#!/bin/sh\n[ $2 = version ]"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", tools)
	for keys, want := range map[string]string{
		"build: .":                        "nothing was uploaded or applied",
		"build: ., platform: linux/arm64": "nothing was uploaded or applied",
		"build: ., platform: linux/amd64": "web has `platform: linux/amd64`, but the build is for the nodes' platform, linux/arm64. If Compose refuses that, remove the key.",
	} {
		_, err := loadWeb(t, keys).BuildImages(t.Context(), map[string]string{"n1": "arm64"}, io.Discard)
		if err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", keys, err, want)
		}
	}
}

func TestBaseImagesAreRecognized(t *testing.T) {
	for dockerfile, want := range map[string]bool{
		"FROM app": true, "from --platform=x own/app:1 AS a": true, "COPY --from=app /a /a": true, "FROM $${BASE}": true, "FROM own/$$BASE": true,
		"FROM apple": false, "USER app": false, "FROM ruby:$${VERSION}": false, "FROM --platform=$$BUILDPLATFORM golang": false,
	} {
		p := loadWeb(t, "build: {args: [BASE=app], dockerfile_inline: '"+dockerfile+"'}")
		if got := p.mayBuildOn(p.Builds[0], Build{Image: "own/app:1"}); got != want {
			t.Errorf("%s: got %t", dockerfile, got)
		}
	}
}

func TestUnusedHealthCheckIsNamed(t *testing.T) {
	const line = `healthcheck: {test: ["CMD-SHELL", "ping $$HOST"], interval: 1m0s, retries: 2}`
	check := image.HealthCheck{Test: []string{"CMD-SHELL", "ping $HOST"}, Interval: time.Minute, Retries: 2}
	p := &Project{ImageChecks: map[string]CheckConverter{"web": func(image.HealthCheck) (*tree.Program, error) { return new(tree.Program), nil }}}
	for id, want := range map[string]bool{"web": true, "has-its-own": false} {
		var got string
		p.WarnOfHealthCheck(&tree.ChildSpec{ID: id}, check, func(warning string) { got = warning })
		if strings.Contains(got, line) != want {
			t.Errorf("%s: got %q", id, got)
		}
	}
}
