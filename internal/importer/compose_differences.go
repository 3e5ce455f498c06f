package importer

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/tree"
)

// This file warns of the keys that are converted, but for some values do something else than under Docker.

// keptLogBytes is what a node keeps of each stream by default: the current file and three rotated files of 8 MiB.
const keptLogBytes = 32 << 20

// warnOfDifferences checks a service with an image.
func (s *composeService) warnOfDifferences() {
	if v := s.Settings.Get("user"); strings.HasPrefix(v.Text, ":") {
		s.c.refuseKey("user", v, "without a name before the colon, Docker uses root, but here the user of the image applies; name the user")
	}
	if v := s.Settings.Get("platform"); !s.HasBuild && matchesRegexp(`^linux/`, v.Text) && !matchesRegexp(`^linux/(amd64|x86.64|arm64|aarch64)\b`, v.Text) {
		s.c.warnOfKey("platform", v, "it has no effect, because each node runs the image for its own architecture")
	}
	if v := s.Settings.Get("post_start"); len(v.Items) > 0 && s.c.findKey("probe") != nil {
		s.c.warnOfKey("post_start", v, "it runs only after the health check has passed, so that check must not depend on it")
	}
	if v := s.Settings.Get("deploy").Get("restart_policy").Get("delay"); s.p.isFlat() && s.c.backoff != (tree.Backoff{}) && len(s.p.Services) > 1 {
		s.c.warnOfKey("deploy.restart_policy.delay", v, "all services of a project have the same delay, which is that of the first service that has one")
	}
	if v := s.Settings.Get("healthcheck"); len(v.Items) > 0 && !s.replacesImageCheck() && !s.adjustsImageCheck() {
		s.c.warnOfKey("healthcheck", v, "it is not used without a test; write a string, or a list that begins with CMD or CMD-SHELL")
	}
	s.warnOfLargeLog()
	s.warnOfSecondAddresses()
	s.warnOfSharedAliases()
}

// warnOfLargeLog warns if Docker would keep more output than a node does.
func (s *composeService) warnOfLargeLog() {
	options := s.Settings.Get("logging").Get("options")
	size, _ := parseBytes(options.Get("max-size").Text)
	files, _ := parseCount(options.Get("max-file").Text)
	if size > keptLogBytes/int64(max(files, 1)) && !s.hasOwnKey("log") && s.p.isFlat() {
		s.c.warnOfKey("logging.options", options, "max-size and max-file have no effect, and the node keeps 32 MiB of each stream; "+
			"to keep more, set max_size and keep in `"+extensionKey+": {log: …}`")
	}
}

// warnOfSecondAddresses warns if extra_hosts has several addresses for one name.
func (s *composeService) warnOfSecondAddresses() {
	addresses := make(map[string]string)
	for _, host := range s.ExtraHosts {
		addresses[host.Name] = cmp.Or(addresses[host.Name], host.Target)
		if addresses[host.Name] != host.Target {
			s.c.warnOfKey("extra_hosts", s.Settings.Get("extra_hosts"), "a name has only one address, so only the first address of "+textutil.Shorten(host.Name, maxQuoted)+" is used")
			return
		}
	}
}

// warnOfSharedAliases warns of an alias that leads to another service. Docker would answer with the addresses of both.
func (s *composeService) warnOfSharedAliases() {
	for _, network := range s.Settings.Get("networks").Items {
		for _, alias := range network.Get("aliases").Items {
			if owner := s.p.ownerOfHostName(alias.Text); owner != s.Name && s.p.networks[owner].SeesName(s.p.networks[s.Name], alias.Text) {
				s.c.warnOfKey("networks.aliases", alias, "a name leads to only one service, so "+textutil.Shorten(alias.Text, maxQuoted)+" leads to "+owner)
				return
			}
		}
	}
}

// ownerOfHostName returns the service to which a name leads: the service of that name, or else the first that has the name.
func (p *composeProject) ownerOfHostName(name string) string {
	if p.hostNameOwners == nil {
		p.hostNameOwners = make(map[string]string)
		for _, s := range p.Services {
			for _, name := range s.HostNames {
				p.hostNameOwners[name] = cmp.Or(p.hostNameOwners[name], s.Name)
			}
			p.hostNameOwners[s.Name] = s.Name
		}
	}
	return p.hostNameOwners[name]
}

// warnOfMountOptions checks the options of an entry of volumes that serviceKeyRules cannot judge: those of the short syntax,
// and create_host_path.
func (st *serviceStorage) warnOfMountOptions(m composedata.Mount) {
	if m.Target != path.Clean(m.From.Get("target").Text) && !strings.Contains(m.From.Text, ":"+m.Target) {
		return // it is a path inside the entry
	}
	for _, option := range listShortOptions(m.Mount) {
		switch {
		case matchesRegexp(`^r?(shared|slave)$`, option):
			st.c.refuseKey("volumes.bind.propagation", m.From, noSuchMountSetting)
		case !matchesRegexp(`^(|ro|rw|z|Z|nocopy|r?private|cached|delegated|consistent)$`, option):
			st.c.refuseKey("volumes", m.From, "an option of the mount is not known; check its spelling, as in ./conf:/conf:ro")
		}
	}
	v := m.From.Get("bind").Get("create_host_path")
	if m.Kind == composedata.Data && !hasOnlyTexts(truePattern)(v) && !pathExists(m.Source) && !st.runsWithVolume(m.Volume.Name) {
		st.c.refuseKey("volumes.bind.create_host_path", v, "it has no effect: the folder is missing, so it becomes a volume, which is empty unless you import its data")
	}
}

// listShortOptions returns the options of an entry such as data:/data:ro,nocopy.
func listShortOptions(m compose.Mount) []string {
	if parts := strings.Split(m.From.Text, ":"); len(parts) > 2 {
		return strings.Split(parts[2], ",")
	}
	return nil
}

// startsWithoutCopy reports whether a mount has nocopy. That matters only for a new volume, so a running service need not restart for it.
func (s *composeService) startsWithoutCopy(m composedata.Mount) bool {
	isAsked := !m.IsBind && (m.From.Get("volume").Get("nocopy").IsTrue() || slices.Contains(listShortOptions(m.Mount), "nocopy"))
	return isAsked && s.mayBehaveAsUnderDocker(func(running *tree.Program) bool {
		return !slices.ContainsFunc(running.Volumes, func(v tree.Volume) bool { return v.Name == m.Volume.Name && v.Path == m.Target && !v.NoCopy })
	})
}

func (s *composeService) runsWithVolume(name string) bool {
	running := s.findRunningProgram()
	return running != nil && slices.ContainsFunc(running.Volumes, func(v tree.Volume) bool { return v.Name == name })
}

// noteUnchosenPort says that an entry of ports without a port of the machine is not published. Docker would choose one.
func (sp *servicePorts) noteUnchosenPort(port compose.Port) {
	if !sp.p.isFlat() {
		sp.c.addRemark("%s: no port of the machine is chosen for it. Add publish to reach it from other machines.", describePort(port))
	} else if len(sp.routes) == 0 && !sp.hasOwnURL() && !sp.hasOwnKey("ports") {
		sp.c.warnOfKey("ports", port.From, "no port of the machine is chosen, so only services reach it; to publish it, write both ports, as in \"8080:80\", "+
			"or else move it to expose")
	}
}

// shellTestCommand returns the command for the words after CMD-SHELL. As under Docker, the first word is the script, and the
// others are its arguments. A service that runs with all words as its script keeps that, because a change would restart it.
func (s *composeService) shellTestCommand(words []string) []string {
	joined := shellCommand(strings.Join(words, " "))
	if len(words) < 2 {
		return joined
	}
	if running := s.findRunningProgram(); running != nil {
		if running.Readiness != nil && isSameCommand(running.Readiness.Exec, joined) || running.Probe != nil && isSameCommand(running.Probe.Exec, joined) {
			return joined
		}
	}
	return append(shellCommand(words[0]), words[1:]...)
}

// isSameCommand compares two commands, whether or not escapeVariables has changed them.
func isSameCommand(a, b []string) bool {
	unescape := func(word string) string { return strings.ReplaceAll(word, "$$(", "$(") }
	return slices.Equal(mapStrings(a, unescape), mapStrings(b, unescape))
}
