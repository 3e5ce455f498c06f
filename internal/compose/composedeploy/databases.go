package composedeploy

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/treeinfo/wellknown"
	"github.com/selfware/selfware/internal/wire/layout"
)

// This file recognizes the services that are databases or caches, so that they run once and their ports stay closed.

// RunsDatabase reports whether a service runs a database or a cache, perhaps beside another server.
func RunsDatabase(s *compose.Service) bool {
	return hasDatabaseImage(s) || startsDatabase(s) || slices.ContainsFunc(s.Ports, func(port compose.Port) bool { return isUsualDatabasePort(s, port) })
}

// IsDatabasePort reports whether an entry of a service's ports leads to a database or a cache.
func IsDatabasePort(s *compose.Service, port compose.Port) bool {
	// An image of another name may have a web server beside its database.
	isWebPort := strings.HasPrefix(layout.PortName(port.Target, port.Protocol, func(string) bool { return false }), "http")
	return hasDatabaseImage(s) || isUsualDatabasePort(s, port) || !isWebPort && startsDatabase(s)
}

func hasDatabaseImage(s *compose.Service) bool {
	return wellknown.IsServerImage(s.Image) || wellknown.IsServerImage(findBaseImage(readDockerfile(s)))
}

func isUsualDatabasePort(s *compose.Service, port compose.Port) bool {
	return port.Protocol == "tcp" && wellknown.IsServerPort(port.Target, s.Name+" "+s.Image)
}

// startsDatabase reports whether the command or a data folder of a service belongs to a database.
func startsDatabase(s *compose.Service) bool {
	command := slices.Concat(s.Entrypoint.Words, s.Command.Words)
	return wellknown.StartsServer(command) ||
		slices.ContainsFunc(s.Mounts, func(m compose.Mount) bool { // any program may have a folder /data/db
			return !m.IsReadOnly && strings.HasPrefix(m.Target, "/var/lib/") && wellknown.IsDatabase("", m.Target)
		})
}

var fromInstruction = regexp.MustCompile(`(?im)^\s*from\s+(?:--\S+\s+)?(\S+)(?:[ \t]+as[ \t]+(\S+))?`)

// findBaseImage returns the image on which the last stage of a Dockerfile is built, or "".
func findBaseImage(dockerfile string) (image string) {
	imageOfStage := make(map[string]string)
	for _, m := range fromInstruction.FindAllStringSubmatch(dockerfile, -1) {
		image = cmp.Or(imageOfStage[m[1]], m[1])
		imageOfStage[m[2]] = image
	}
	return image
}
