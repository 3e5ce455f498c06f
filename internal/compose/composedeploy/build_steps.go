package composedeploy

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/compose"
)

// This file decides which services are built, and in which order.

// maxBuildAttempts limits the builds of one deploy while other deploys replace its base images.
const maxBuildAttempts = 4

// buildStep is a service that Compose builds.
type buildStep struct {
	Build
	// settings is a hash of all that decides the result, except the files.
	settings string
	// temporaryName differs for each step. With Docker's containerd store, builds that create the same name at once fail.
	temporaryName string
	// isDeployed is true for the last step of each Image.
	isDeployed bool
}

// planBuilds returns one step for the services that have the same image and the same settings. But each service that
// additional_contexts names has a step, because Compose looks it up. architectures is as for BuildImages.
func (p *Project) planBuilds(architectures map[string]string) (steps []buildStep) {
	for _, b := range p.Builds {
		step := buildStep{Build: b, settings: p.hashSettings(b, architectures)}
		step.temporaryName = p.nameForTree(b.Image) + "." + rand.Text()[:8]
		same := slices.IndexFunc(steps, func(s buildStep) bool { return s.Image == b.Image && s.settings == step.settings })
		switch {
		case same < 0, p.isContext(b) && p.isContext(steps[same].Build):
			steps = append(steps, step)
		case p.isContext(b):
			steps[same] = step
		}
	}
	for i, step := range steps {
		steps[i].isDeployed = !slices.ContainsFunc(steps[i+1:], func(later buildStep) bool { return later.Image == step.Image })
	}
	return steps
}

// isContext reports whether the additional_contexts of any service name the service of b.
func (p *Project) isContext(b Build) bool {
	return slices.ContainsFunc(p.Builds, func(other Build) bool {
		contexts := other.Settings.Get("build").Get("additional_contexts").Items
		return slices.ContainsFunc(contexts, func(v *compose.Value) bool { return v.Text == "service:"+b.Name })
	})
}

// hashSettings returns buildStep.settings. It is the same in every checkout of the project.
func (p *Project) hashSettings(b Build, architectures map[string]string) string {
	platform := cmp.Or(b.Settings.Get("platform").Text, defaultPlatform(architectures))
	secrets, _ := p.formatBuildSecrets(b)
	text := fmt.Sprintln(platform, p.formatBuild(b, nil), secrets)
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(strings.ReplaceAll(text, `"`+p.Dir, `".`))))
}

// buildBasesFirst builds all images by calling build with the names of services. A Dockerfile finds the image of
// another service only under the shared name, so the build is repeated if another deploy has taken that name meanwhile.
func (p *Project) buildBasesFirst(ctx context.Context, steps []buildStep, build func(args ...string) error) error {
	bases := slices.DeleteFunc(slices.Clone(steps), func(s buildStep) bool { return !s.isDeployed || !p.isBase(s.Image) })
	var others []string // without arguments, Compose builds all services
	for _, s := range steps {
		if len(bases) > 0 && !slices.Contains(bases, s) {
			others = append(others, s.Name)
		}
	}
	isReplaced := func(s buildStep) bool { return !slices.Contains(listTags(ctx, s.Image), s.temporaryName) }
	for range maxBuildAttempts {
		for _, s := range bases {
			if err := build(s.Name); err != nil {
				return err
			}
			if _, err := runDocker(ctx, "tag", s.temporaryName, s.Image); err != nil {
				return err
			}
		}
		if len(bases) < len(steps) {
			if err := build(others...); err != nil {
				return err
			}
		}
		if !slices.ContainsFunc(bases, isReplaced) {
			return nil
		}
	}
	return errors.New("other builds on this machine keep replacing its base images; apply again when they have finished")
}

// isBase reports whether the build of another image may refer to this image.
func (p *Project) isBase(image string) bool {
	return slices.ContainsFunc(p.Builds, func(base Build) bool {
		buildsOnBase := func(b Build) bool { return b.Image != image && p.mayBuildOn(b, base) }
		return base.Image == image && slices.ContainsFunc(p.Builds, buildsOnBase)
	})
}

// readDockerfile returns the Dockerfile of a service, or "" if it has none on this machine.
func readDockerfile(s *compose.Service) string {
	build := s.Settings.Get("build")
	if inline := build.Get("dockerfile_inline").Text; inline != "" || s.BuildContext == "" {
		return inline
	}
	file := cmp.Or(build.Get("dockerfile").Text, "Dockerfile")
	if !filepath.IsAbs(file) {
		file = filepath.Join(s.BuildContext, file)
	}
	data, _ := readSmallFile(file) // Compose reports a missing Dockerfile
	return string(data)
}

// mayBuildOn reports whether the settings or the Dockerfile of b may refer to the image of base.
func (p *Project) mayBuildOn(b, base Build) bool {
	text := readDockerfile(b.Service) + "\n" + p.formatBuild(b, nil)
	name := filepath.Base(base.Image[:max(0, strings.LastIndex(base.Image, ":"))])
	isNamed := regexp.MustCompile(`(?i)(\bfrom[\s=]+(--\S+\s+)?|docker-image://)(\S+/)?` + regexp.QuoteMeta(name) + `[\s:,"]`).MatchString(text)
	isUnknown := b.BuildContext == "" || regexp.MustCompile(`(?im)^\s*from\s+(--\S+\s+)?([^-\s:][^\s:]*)?\$`).MatchString(text)
	isDependency := slices.ContainsFunc(b.Dependencies, func(on compose.Dependency) bool { return on.Service == base.Name })
	return isNamed || isUnknown && (isDependency || strings.Contains(text, name))
}
