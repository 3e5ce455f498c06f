package importer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
)

// dockerCapabilities are the capabilities of a container that neither adds nor drops any.
const dockerCapabilities = "audit_write chown dac_override fowner fsetid kill mknod net_bind_service net_raw setfcap setgid setpcap setuid sys_chroot"

// powerlessCapability is a capability that the kernel does not accept from a user namespace. It is still given, because a
// program with that file capability could not be executed without it.
type powerlessCapability struct {
	names string
	// ulimits are the limits that can take its place, and advice says how.
	ulimits, advice string
}

var powerlessCapabilities = []powerlessCapability{
	{"ipc_lock", "memlock", "; if the program locks its memory, add `ulimits: {memlock: -1}`"},
	{"sys_nice", "nice rtprio", "; if the program raises its priority, add `ulimits: {nice: 40, rtprio: 99}`"},
	{"sys_resource", "*", "; if the program raises its own limits, set them in `ulimits`"},
	{names: "audit_* block_suspend lease linux_immutable mac_* mknod sys_pacct sys_tty_config wake_alarm"},
}

// convertCapabilities lists the capabilities that remain after cap_drop and cap_add. As under Docker, only root gets them.
func (s *composeService) convertCapabilities() {
	add, drop := s.takeSetting("cap_add"), s.takeSetting("cap_drop")
	if add == nil && drop == nil {
		return
	}
	dropped := mapStrings(drop.itemTexts(), capabilityName)
	kept := slices.DeleteFunc(strings.Fields(dockerCapabilities), func(name string) bool {
		return slices.Contains(dropped, name) || slices.Contains(dropped, "all")
	})
	for _, name := range mapStrings(add.itemTexts(), capabilityName) {
		needsMachine := matchesRegexp(`^(all|sys_(module|time|rawio|boot)|syslog|bpf|perfmon)$`, name)
		if needsMachine || s.usesHostNetwork() && matchesRegexp(`^net_(admin|raw)$`, name) {
			s.c.warnOfSkipped("cap_add", fmt.Sprintf("%s in %v", name, add), "capabilities apply only inside the container, never to its machine"+runOnMachine)
		} else {
			kept = append(kept, name)
			s.warnOfPowerlessCapability(name)
		}
	}
	slices.Sort(kept)
	kept = slices.Compact(kept)
	s.c.setKey("capabilities", yamlList(kept), s.peekSetting("cap_add", "cap_drop"))
	if len(kept) > 0 && !s.hasOwnKey("capabilities") {
		s.c.setKey("capabilities_for", "root", s.peekSetting("cap_add", "cap_drop"))
	}
}

// warnOfPowerlessCapability warns of an added capability that has no effect, unless the service has the ulimit that takes its
// place. The ulimit is not set for the user, because a node that lacks CAP_SYS_RESOURCE could then not start the service.
func (s *composeService) warnOfPowerlessCapability(name string) {
	ulimits := slices.Concat(s.peekSetting("ulimits").itemTexts(), settingOf(s.extension().Get("ulimits")).itemTexts())
	for _, c := range powerlessCapabilities {
		isReplaced := slices.ContainsFunc(ulimits, func(limit string) bool { return matchesKeyPatterns(limit, c.ulimits) })
		if matchesKeyPatterns(name, c.names) && !isReplaced {
			s.c.warnOfKey("cap_add", s.Settings.Get("cap_add"), textutil.Shorten(strings.ToUpper(name), maxQuoted)+" has no effect in the user namespace of a container"+c.advice)
		}
	}
}
