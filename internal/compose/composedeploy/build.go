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
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/textutil"
)

const (
	platformVariable = "DOCKER_DEFAULT_PLATFORM"
	// toolTimeout limits the question for Compose's version, and the time that Compose gets to exit after an interrupt.
	toolTimeout = 30 * time.Second
)

// Build is an image that a service builds.
type Build struct {
	*compose.Service
	// Image is the name that the tree expects in Docker.
	Image string
}

// BuildImages runs the build of Docker Compose, which writes to output. architectures maps each node to its architecture.
func (p *Project) BuildImages(ctx context.Context, architectures map[string]string, output io.Writer) error {
	var names []string
	for _, b := range p.Builds {
		names = append(names, b.Name)
	}
	argv, err := findComposeCommand(ctx)
	if err != nil {
		return fmt.Errorf("cannot build %s: %w", textutil.AndList(names), err)
	}
	if len(architectures) == 0 {
		return errors.New("no node has reported its architecture; see `selfware-node status`, and try again")
	}
	platform := "linux/" + mostCommon(architectures)
	fmt.Fprintf(output, "Building %s for %s…\n", textutil.AndList(names), platform)
	file, env := p.formatBuildFile()
	argv = append(argv, "--project-name", p.Compose.NormalizedName, "--project-directory", p.Dir, "-f", "-", "build")
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Dir, cmd.Env = p.Dir, slices.Concat(os.Environ(), env, []string{platformVariable + "=" + platform})
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(file), output, output
	cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(os.Interrupt) }, toolTimeout
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("the build has failed (%w); nothing was uploaded or applied", err)
	}
	return nil
}

func findComposeCommand(ctx context.Context) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, toolTimeout)
	defer cancel()
	if exec.CommandContext(ctx, "docker", "compose", "version").Run() == nil {
		return []string{"docker", "compose"}, nil
	}
	if _, err := exec.LookPath("docker-compose"); err != nil {
		return nil, errors.New("neither `docker compose` nor `docker-compose` is installed; install Docker with Compose, or build the images yourself and add --no-build")
	}
	return []string{"docker-compose"}, nil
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
func (p *Project) formatBuildFile() (file string, env []string) {
	var services []string
	secrets := make(map[string]string)
	for _, b := range p.Builds {
		keys := []string{`"image": ` + quote(b.Image), `"build": ` + p.formatBuild(b)}
		if platform := b.Settings.Get("platform"); !platform.IsNull {
			keys = append(keys, formatPair(platform))
		}
		var earlier []string // one image may be the base of another
		for _, on := range b.Dependencies {
			if slices.ContainsFunc(p.Builds, func(other Build) bool { return other.Name == on.Service }) {
				earlier = append(earlier, quote(on.Service))
			}
		}
		keys = append(keys, `"depends_on": [`+strings.Join(earlier, ", ")+"]")
		services = append(services, strconv.Quote(b.Name)+": "+formatMap(keys))
		for _, v := range b.Settings.Get("build").Get("secrets").Items {
			secret := p.Compose.Other.Get("secrets").Get(cmp.Or(v.Text, v.Get("source").Text))
			secrets[secret.Key] = formatPair(secret)
			variable := secret.Get("environment").Text
			if value, isSet := p.Compose.LookUp(variable); isSet {
				env = append(env, variable+"="+value)
			}
		}
	}
	return fmt.Sprintf(`{"services": %s, "secrets": %s}`, formatMap(services), formatMap(slices.Sorted(maps.Values(secrets)))), env
}

// formatBuild returns the key build of a service, with an absolute context and with the values of its arguments.
func (p *Project) formatBuild(b Build) string {
	build := b.Settings.Get("build")
	keys := []string{`"context": ` + quote(cmp.Or(b.BuildContext, build.Text, build.Get("context").Text))}
	for _, v := range build.Items {
		if v.Key != "context" && v.Key != "args" {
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
	return formatMap(append(keys, `"args": `+formatMap(args)))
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
