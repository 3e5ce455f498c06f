package composedeploy

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/compose"
)

// This file keeps the images of different trees apart. Staging and production often share Build.Image, so each deploy builds
// and reads its images under temporary names. The tree still has Build.Image, because another name would restart its services.

// maxBuildAttempts limits the builds of one deploy while other deploys replace its base images.
const maxBuildAttempts = 4

// TemporaryNames maps each Build.Image to a name in Docker that only one deploy uses.
type TemporaryNames map[string]string

// tagPrefix returns the beginning of the names that all trees give to their builds of an image.
func tagPrefix(image string) string {
	return fmt.Sprintf("selfware-build-%.6x:for-", sha256.Sum256([]byte(image)))
}

// nameForTree returns the name under which Docker keeps the tree's latest build of an image.
func (p *Project) nameForTree(image string) string { return tagPrefix(image) + p.Tree.Name }

func (p *Project) newTemporaryNames() TemporaryNames {
	names := make(TemporaryNames)
	for _, b := range p.Builds {
		names[b.Image] = p.nameForTree(b.Image) + "." + rand.Text()[:8]
	}
	return names
}

// remove removes the names from Docker, even if ctx is canceled. It ignores errors, because a failed build leaves some names unused.
func (names TemporaryNames) remove(ctx context.Context) {
	_, _ = runDocker(context.WithoutCancel(ctx), slices.AppendSeq([]string{"rmi", "--no-prune"}, maps.Values(names))...)
}

// RenameImages replaces the temporary names by those that plan, --no-build and Compose use, even if ctx is canceled.
func (p *Project) RenameImages(ctx context.Context, names TemporaryNames) error {
	for image, temporary := range names {
		for _, name := range []string{p.nameForTree(image), image} {
			if _, err := runDocker(context.WithoutCancel(ctx), "tag", temporary, name); err != nil {
				return err
			}
		}
	}
	names.remove(ctx)
	return nil
}

// buildBasesFirst builds all images by calling build with the names of services. A Dockerfile finds the image of
// another service only under the shared name, so the build is repeated if another deploy has taken that name meanwhile.
func (p *Project) buildBasesFirst(ctx context.Context, names TemporaryNames, build func(args ...string) error) error {
	bases := slices.DeleteFunc(slices.Clone(p.Builds), func(base Build) bool {
		return !slices.ContainsFunc(p.Builds, func(b Build) bool { return b.Image != base.Image && p.mayBuildOn(b, base) })
	})
	var others []string // without arguments, Compose builds all services
	for _, b := range p.Builds {
		if len(bases) > 0 && !slices.Contains(bases, b) {
			others = append(others, b.Name)
		}
	}
	isReplaced := func(b Build) bool { return !slices.Contains(listTags(ctx, b.Image), names[b.Image]) }
	for range maxBuildAttempts {
		for _, b := range bases {
			if err := build(b.Name); err != nil {
				return err
			}
			if _, err := runDocker(ctx, "tag", names[b.Image], b.Image); err != nil {
				return err
			}
		}
		if len(bases) < len(p.Builds) {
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

// mayBuildOn reports whether the settings or the Dockerfile of b may refer to the image of base.
func (p *Project) mayBuildOn(b, base Build) bool {
	build := b.Settings.Get("build")
	file := cmp.Or(build.Get("dockerfile").Text, "Dockerfile")
	if !filepath.IsAbs(file) {
		file = filepath.Join(b.BuildContext, file)
	}
	data, _ := readSmallFile(file) // Compose reports a missing Dockerfile
	text := cmp.Or(build.Get("dockerfile_inline").Text, string(data)) + "\n" + p.formatBuild(b, nil)
	name := filepath.Base(base.Image[:max(0, strings.LastIndex(base.Image, ":"))])
	isNamed := regexp.MustCompile(`(?i)(\bfrom[\s=]+(--\S+\s+)?|docker-image://)(\S+/)?` + regexp.QuoteMeta(name) + `[\s:,"]`).MatchString(text)
	isUnknown := b.BuildContext == "" || regexp.MustCompile(`(?im)^\s*from\s+(--\S+\s+)?([^-\s:][^\s:]*)?\$`).MatchString(text)
	isDependency := slices.ContainsFunc(b.Dependencies, func(on compose.Dependency) bool { return on.Service == base.Name })
	return isNamed || isUnknown && (isDependency || strings.Contains(text, name))
}

// FindEarlierBuilds returns the names to read in place of Build.Image if nothing is built. An image that another tree has
// built gives way to the latest build of this tree. An image that the user has built is always used.
func (p *Project) FindEarlierBuilds(ctx context.Context) (names map[string]string, notes []string) {
	names = make(map[string]string)
	for _, b := range p.Builds {
		own, tags := p.nameForTree(b.Image), listTags(ctx, b.Image)
		isOfTree := slices.ContainsFunc(tags, func(tag string) bool { return strings.HasPrefix(tag, tagPrefix(b.Image)) })
		switch {
		case !isOfTree:
		case slices.Contains(tags, own):
			names[b.Image] = own
		case listTags(ctx, own) == nil:
			notes = append(notes, fmt.Sprintf("%s gets the image %s, which was built for another tree, with that tree's build arguments", b.Name, b.Image))
		default:
			names[b.Image] = own
			notes = append(notes, fmt.Sprintf("%s gets the latest build for %s, because the image %s was built for another tree; "+
				"to use that image, run `docker tag %[3]s %s`", b.Name, p.Tree.Name, b.Image, own))
		}
	}
	return names, notes
}

// listTags returns all names of an image in Docker, or nil if the image cannot be inspected.
func listTags(ctx context.Context, image string) (tags []string) {
	var found []struct{ RepoTags []string }
	output, err := runDocker(ctx, "image", "inspect", image)
	if err != nil || json.Unmarshal(output, &found) != nil || len(found) != 1 {
		return nil
	}
	for _, tag := range found[0].RepoTags {
		tags = append(tags, filepath.Base(tag)) // podman adds a registry
	}
	return tags
}

func runDocker(ctx context.Context, args ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, toolTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "docker", args...)
	cmd.WaitDelay = time.Second
	output, err := cmd.Output()
	if exit, hasRun := errors.AsType[*exec.ExitError](err); hasRun {
		err = fmt.Errorf("docker %s: %w: %.500q", args[0], err, exit.Stderr)
	}
	return output, err
}
