package image

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

const (
	linux = "linux"
	// unknownOS is the operating system with which attestations are listed.
	unknownOS = "unknown"
)

// PlatformError means that an image exists, but not for Linux on some architectures.
type PlatformError struct {
	// Wanted are the architectures that the image lacks.
	Wanted []string
	// offered are the platforms of the image.
	offered []v1.Platform
}

func (e *PlatformError) Error() string {
	var names []string
	for _, p := range e.offered {
		name := strconv.Quote(strings.TrimSuffix(p.OS+"/"+p.Architecture+"/"+p.Variant, "/"))
		if p.OS != unknownOS && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return "it has no image that can run; check the name and the tag"
	}
	offered := strings.Join(names[:min(len(names), 12)], ", ")
	if !slices.ContainsFunc(e.offered, func(p v1.Platform) bool { return p.OS == linux }) {
		return fmt.Sprintf("it is built for %s, but the nodes run Linux; use an image for Linux", offered)
	}
	return fmt.Sprintf("it is built for %s, but not for %s; use another tag, or build it with `docker build --platform linux/%s`",
		offered, strings.Join(e.Wanted, " or "), strings.Join(e.Wanted, ",linux/"))
}

// chooseVariant returns the first variant that every processor of an architecture can run. If there is none, it returns the
// first variant for that architecture.
func chooseVariant(all []*variant, arch string) (*variant, error) {
	preferred := map[string][]string{"amd64": {"", "v1"}, "arm64": {"", "v8"}, "arm": {"v7", "", "v6", "v5"}}[arch]
	rank := func(v *variant) int {
		if i := slices.Index(preferred, v.platform.Variant); i >= 0 {
			return i
		}
		return len(preferred)
	}
	var best *variant
	missing := &PlatformError{Wanted: []string{arch}}
	for _, v := range all {
		missing.offered = append(missing.offered, v.platform)
		if v.platform.OS == linux && v.platform.Architecture == arch && (best == nil || rank(v) < rank(best)) {
			best = v
		}
	}
	if best == nil {
		return nil, missing
	}
	return best, nil
}

// platform returns the platform that the configuration of an image states.
func (c *contents) platform() v1.Platform {
	return v1.Platform{OS: c.config.OS, Architecture: c.config.Architecture, Variant: c.config.Variant}
}
