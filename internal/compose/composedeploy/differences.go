package composedeploy

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/internal/shipping/image"
	"github.com/selfware/selfware/tree"
)

// This file has the messages about what works differently than under Compose, and that need the cluster or the images.

// MentionsReadOnlyError reports whether the output of a program has the error of a write to a read-only mount. SQLite has
// its own words for that, and for an existing file the kernel may check the permissions first.
func MentionsReadOnlyError(output string) bool {
	return regexp.MustCompile(`(?i)read-only file ?system|\bEROFS\b|readonly database|unable to open database file|permission denied`).MatchString(output)
}

// AdviseOnReadOnlyError says what to add if the output of a service shows that it could not change a shipped path.
// Otherwise it returns "".
func (p *Project) AdviseOnReadOnlyError(output string) string {
	advice := p.DescribeReadOnlyCode(false)
	if advice == "" || !MentionsReadOnlyError(output) {
		return ""
	}
	if strings.Contains(output, "chown") {
		return "a start script cannot change the owner of a mounted file. Most scripts try that only as root, so give the " +
			"service `user: NAME`, with the user to which the script changes. If that does not help: " + advice
	}
	return advice
}

// DescribeReadOnlyCode says what to add if a service writes to a path that is shipped, but was writable under Compose. With
// onlyNew, it considers only the folders that the running tree does not mount. It returns "" if there is no such path.
func (p *Project) DescribeReadOnlyCode(onlyNew bool) string {
	var paths []string
	running := ProgramsByService(p.Running)
	for service, mounts := range p.Data.Mounts {
		for _, m := range mounts {
			old := running[service]
			isKnown := old != nil && old.Container != nil && slices.ContainsFunc(old.Container.Mounts, func(o tree.Mount) bool { return o.Path == m.Target })
			if m.Kind == composedata.Shipped && !m.IsReadOnly && (!onlyNew || !isKnown && !composedata.IsFileMount(m.Mount)) {
				relative, _ := filepath.Rel(p.Dir, m.Source) // both are absolute
				paths = append(paths, strings.TrimSuffix("./"+relative, "/."))
			}
		}
	}
	if len(paths) == 0 {
		return ""
	}
	slices.Sort(paths)
	paths = slices.Compact(paths)
	example := paths[0]
	if example == "." || composedata.IsFileMount(compose.Mount{Source: filepath.Join(p.Dir, example)}) {
		example = "./FOLDER"
	}
	return fmt.Sprintf("mounted code, such as %q, is a read-only copy. For each folder to which a service writes, add `%s: {%q: data}` to %s, "+
		"or `scratch` in place of `data` for temporary files. Or copy the code into its image, and remove the mount with "+
		"`volumes: !override [OTHER MOUNTS]`", paths[0], composedata.Extension, example, compose.ClusterFile)
}

// DescribeMissingVolumes returns a warning for each external volume that would start empty. Compose would refuse to start.
// fetch returns the volumes of the cluster.
func (p *Project) DescribeMissingVolumes(fetch func() ([]apitype.Volume, error)) (warnings []string) {
	for _, v := range p.Data.Volumes {
		if !v.IsExternal || slices.Contains(listVolumes(p.Running), v.Name) {
			continue
		}
		name := p.Tree.Name + "/" + v.Name
		existing, _ := fetch() // in doubt, the warning is given
		if !slices.ContainsFunc(existing, func(other apitype.Volume) bool { return other.Name == name }) {
			warnings = append(warnings, fmt.Sprintf("the volume %s is external, but the cluster has no volume %s, so it starts empty; "+
				"to copy its data from Docker, run `selfware-node volumes import %s --compose FILE`", v.DockerName, name, p.Tree.Name))
		}
	}
	return warnings
}

// WarnOfHealthCheck gives the line that would use the HEALTHCHECK of a service's image, unless the project has replaced that check.
func (p *Project) WarnOfHealthCheck(c *tree.ChildSpec, check *image.HealthCheck, warn func(string)) {
	isReplaced := slices.ContainsFunc(p.Compose.Services, func(s *compose.Service) bool {
		own := s.Settings.Get("healthcheck")
		return s.Name == c.ID && (!own.Get("test").IsNull || own.Get("disable").Text == "true" || !s.Settings.Get("x-selfware").Get("readiness").IsNull)
	})
	if isReplaced || len(check.Test) < 2 || p.IsMigration(c.ID) || c.Job != nil {
		return
	}
	var words, keys []string
	for _, word := range check.Test {
		words = append(words, quote(word))
	}
	for key, d := range map[string]time.Duration{"interval": check.Interval, "timeout": check.Timeout, "start_period": check.StartPeriod} {
		if d > 0 {
			keys = append(keys, fmt.Sprintf(", %s: %v", key, d))
		}
	}
	if check.Retries > 0 {
		keys = append(keys, fmt.Sprint(", retries: ", check.Retries))
	}
	slices.Sort(keys)
	warn(fmt.Sprintf("the HEALTHCHECK of its image is not used; to use it, give the service `healthcheck: {test: [%s]%s}`, "+
		"or else `healthcheck: {disable: true}`", strings.Join(words, ", "), strings.Join(keys, "")))
}
