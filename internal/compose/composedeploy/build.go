package composedeploy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/compose"
)

const (
	platformVariable = "DOCKER_DEFAULT_PLATFORM"
	// noAttestations keeps the id of an unchanged image, so that the image need not be read again.
	noAttestations = "BUILDX_NO_DEFAULT_ATTESTATIONS=1"
	// toolTimeout limits the short commands of Docker, and the time that Compose gets to exit after an interrupt.
	toolTimeout = 30 * time.Second
)

// Build is an image that a service builds.
type Build struct {
	*compose.Service
	// Image is the name that the image has in the tree, and under Compose.
	Image string
}

// BuildImages runs the build of Docker Compose, which writes to output. architectures maps each node to its architecture.
// The caller must pass the result to RenameImages after the upload.
func (p *Project) BuildImages(ctx context.Context, architectures map[string]string, output io.Writer) (*BuiltImages, error) {
	var names []string
	for _, b := range p.Builds {
		names = append(names, strings.Trim(strconv.Quote(b.Name), `"`))
	}
	argv, err := findComposeCommand(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot build %s: %w", textutil.AndList(names), err)
	}
	if len(architectures) == 0 {
		return nil, errors.New("no node has reported its architecture; see `selfware-node status`, and try again")
	}
	platform := defaultPlatform(architectures)
	fmt.Fprintf(output, "Building %s for %s…\n", textutil.AndList(names), platform)
	steps := p.planBuilds(architectures)
	file, env := p.formatBuildFile(steps, p.listArchitectures(architectures))
	argv = append(argv, "--project-name", p.Compose.NormalizedName, "--project-directory", p.Dir, "-f", "-", "build")
	err = p.buildBasesFirst(ctx, steps, func(args ...string) error {
		cmd := exec.CommandContext(ctx, argv[0], slices.Concat(argv[1:], args)...)
		cmd.Dir, cmd.Env = p.Dir, slices.Concat([]string{noAttestations}, os.Environ(), env, []string{platformVariable + "=" + platform})
		cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(file), output, output
		cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(os.Interrupt) }, toolTimeout
		return cmd.Run()
	})
	if err != nil {
		removeTemporaryNames(ctx, steps)
		return nil, fmt.Errorf("the build has failed (%w); nothing was uploaded or applied%s", err, p.describeOtherPlatforms(platform))
	}
	built := &BuiltImages{Names: make(TemporaryNames), steps: steps}
	for _, s := range steps {
		if s.isDeployed {
			built.Names[s.Image] = s.temporaryName
		}
	}
	return built, nil
}

// describeOtherPlatforms returns a line for each build whose `platform` differs from the nodes' platform. Some versions of
// Compose refuse such a build, but their message names only build.platforms and platformVariable.
func (p *Project) describeOtherPlatforms(ofNodes string) (lines string) {
	const format = "%s has `platform: %s`, but the build is for the nodes' platform, %s. If Compose refuses that, remove the key."
	for _, b := range p.Builds {
		if own := b.Settings.Get("platform").Text; own != "" && own != ofNodes {
			lines += "\n" + textutil.BlankUnprintable(fmt.Sprintf(format, b.Name, own, ofNodes))
		}
	}
	return lines
}

// listArchitectures returns the architectures of the nodes, and those of the running images, whose nodes may be unreachable.
func (p *Project) listArchitectures(ofNodes map[string]string) []string {
	all := slices.Collect(maps.Values(ofNodes))
	for _, program := range ProgramsByService(p.Running) {
		for _, f := range program.ShippedFolders() {
			all = append(all, f.Arch)
		}
	}
	return all
}

func findComposeCommand(ctx context.Context) ([]string, error) {
	if _, err := runDocker(ctx, "compose", "version"); err == nil {
		return []string{"docker", "compose"}, nil
	}
	if _, err := exec.LookPath("docker-compose"); err != nil {
		return nil, errors.New("neither `docker compose` nor `docker-compose` is installed; install Docker with Compose, or build the images yourself and add --no-build")
	}
	return []string{"docker-compose"}, nil
}

// defaultPlatform returns the platform of most nodes, or "" if no node has reported its architecture.
func defaultPlatform(architectures map[string]string) string {
	if len(architectures) == 0 {
		return ""
	}
	return "linux/" + mostCommon(architectures)
}

func mostCommon(architectures map[string]string) string {
	counts := make(map[string]int)
	for _, arch := range architectures {
		counts[arch]++
	}
	return slices.MaxFunc(slices.Sorted(maps.Keys(counts)), func(a, b string) int { return counts[a] - counts[b] })
}

// formatBuildFile returns a Compose file that has only the builds, and the variables that their secrets need. The project's own
// files would not do: docker-compose 1.29 refuses keys such as name, and gives the images other names.
func (p *Project) formatBuildFile(steps []buildStep, architectures []string) (file string, env []string) {
	var services []string
	secrets := make(map[string]string)
	for _, b := range steps {
		keys := []string{`"image": ` + quote(b.temporaryName), `"build": ` + p.formatBuild(b.Build, architectures)}
		if platform := b.Settings.Get("platform"); !platform.IsNull {
			keys = append(keys, formatPair(platform))
		}
		var earlier []string // one image may be the base of another
		for _, on := range b.Dependencies {
			if slices.ContainsFunc(steps, func(other buildStep) bool { return other.Name == on.Service }) {
				earlier = append(earlier, quote(on.Service))
			}
		}
		keys = append(keys, `"depends_on": [`+strings.Join(earlier, ", ")+"]")
		services = append(services, strconv.Quote(b.Name)+": "+formatMap(keys))
		own, variables := p.formatBuildSecrets(b.Build)
		maps.Copy(secrets, own)
		env = append(env, variables...)
	}
	return fmt.Sprintf(`{"services": %s, "secrets": %s}`, formatMap(services), formatMap(slices.Sorted(maps.Values(secrets)))), env
}

// formatBuildSecrets returns the definitions of the secrets of a build by their names, and the variables that they need.
func (p *Project) formatBuildSecrets(b Build) (secrets map[string]string, env []string) {
	secrets = make(map[string]string)
	for _, v := range b.Settings.Get("build").Get("secrets").Items {
		secret := p.Compose.Other.Get("secrets").Get(cmp.Or(v.Text, v.Get("source").Text))
		secrets[secret.Key] = formatPair(secret)
		if file := secret.Get("file"); file.Text != "" {
			secrets[secret.Key] = fmt.Sprintf(`%q: {"file": %s}`, secret.Key, quote(file.PathOf(file.Text)))
		}
		variable := secret.Get("environment").Text
		if value, isSet := p.Compose.LookUp(variable); isSet {
			env = append(env, variable+"="+value)
		}
	}
	return secrets, env
}

// formatBuild returns the key build of a service, with absolute contexts and with the values of its arguments.
func (p *Project) formatBuild(b Build, architectures []string) string {
	build := b.Settings.Get("build")
	keys := []string{`"context": ` + quote(cmp.Or(b.BuildContext, build.Text, build.Get("context").Text))}
	for _, v := range build.Items {
		switch v.Key {
		case "context", "args":
		case "platforms":
			keys = append(keys, formatPair(selectPlatforms(v, architectures, b.Settings.Get("platform").Text)))
		case "additional_contexts":
			keys = append(keys, `"additional_contexts": `+formatContexts(v))
		case "ulimits": // Compose panics if these numbers are strings
			keys = append(keys, regexp.MustCompile(`"(-?\d+)"`).ReplaceAllString(formatPair(v), "$1"))
		default:
			keys = append(keys, formatPair(v))
		}
	}
	var args []string
	for _, v := range build.Get("args").Items {
		value, isSet := v.Text, true
		if v.IsNull {
			value, isSet = p.Compose.LookUp(v.Key)
		}
		if isSet {
			args = append(args, strconv.Quote(v.Key)+": "+quote(value))
		}
	}
	slices.Sort(keys) // the order must not change the hash of the settings
	slices.Sort(args)
	return formatMap(append(keys, `"args": `+formatMap(args)))
}

// selectPlatforms removes the platforms that neither a node nor the service's key platform needs, unless none would be left.
// Docker's classic image store cannot hold an image for several platforms.
func selectPlatforms(platforms *compose.Value, architectures []string, ofService string) *compose.Value {
	needed := slices.DeleteFunc(slices.Clone(platforms.Items), func(v *compose.Value) bool {
		arch, _, _ := strings.Cut(strings.TrimPrefix(v.Text, "linux/"), "/")
		return v.Text != ofService && !slices.Contains(architectures, arch)
	})
	if len(needed) == 0 {
		return platforms
	}
	return &compose.Value{Key: platforms.Key, IsList: true, Items: needed}
}

// formatContexts returns additional_contexts with absolute paths, because those of an included project start at its own folder.
func formatContexts(contexts *compose.Value) string {
	var pairs []string
	for _, v := range contexts.Items {
		location := v.Text
		if !strings.Contains(location, ":") && !strings.HasPrefix(location, "github.com/") {
			location = v.PathOf(location)
		}
		pairs = append(pairs, strconv.Quote(v.Key)+": "+quote(location))
	}
	return formatMap(pairs)
}

func formatPair(v *compose.Value) string { return strconv.Quote(v.Key) + ": " + formatValue(v) }

func formatMap(pairs []string) string { return "{" + strings.Join(pairs, ", ") + "}" }

func formatValue(v *compose.Value) string {
	var items []string
	for _, item := range v.Items {
		if v.IsMap {
			items = append(items, formatPair(item))
		} else {
			items = append(items, formatValue(item))
		}
	}
	switch {
	case v.IsMap:
		return formatMap(items)
	case v.IsList:
		return "[" + strings.Join(items, ", ") + "]"
	case v.IsNull:
		return "null"
	case (v.Text == "true" || v.Text == "false") && slices.Contains([]string{"no_cache", "pull", "privileged", "external"}, v.Key):
		return v.Text
	}
	return quote(v.Text)
}

// quote returns a text as a scalar in which Compose replaces no variables.
func quote(text string) string { return strconv.Quote(strings.ReplaceAll(text, "$", "$$")) }
