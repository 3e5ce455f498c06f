package importer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/compose"
)

// This file warns of unknown keys, and of the keys that the conversion drops without a warning of its own. These
// warnings add no comments to the tree file. They show no values, because any value may come from an env file.

const (
	// maxKeyWarnings limits these warnings for each service, and for the rest of the project.
	maxKeyWarnings = 50
	// maxKeyTypos is the edit distance up to which a known key is suggested.
	maxKeyTypos = 2
)

// droppedKeys are keys of Compose that have no effect here.
type droppedKeys struct {
	paths string
	// isHarmless, if it is set, reports whether a value asks only for what happens anyway.
	isHarmless func(*compose.Value) bool
	why        string
}

const (
	nodeSetsUpNetwork  = "the node sets up the network of a container by itself; reach services by their names"
	noSuchMountSetting = "a mount has no such setting"
	volumeIsFilled     = "a new volume starts with what the image has at its path"
)

var droppedProjectKeys = []droppedKeys{
	{"jobs", nil, "these jobs never run; make each a service, with `x-selfware: {schedule: …}` for apply"},
	{"models", nil, "nodes run no models; add a service that serves the model"},
	{"configs.template_driver secrets.template_driver", nil, "templates are not filled in; supply the final content"},
	{"secrets.driver secrets.driver_opts", nil, "the cluster stores its own secrets; use `selfware-node secret set NAME`"},
	{"networks.external", hasOnlyTexts(falsePattern),
		"the services join no network of Docker; to reach a service of another project, add it to the key hosts"},
	{"networks.driver", hasOnlyTexts("bridge|overlay|default"), nodeSetsUpNetwork},
	{"networks.driver_opts", hasOnlyKeys("*.enable_icc *.host_binding_ipv4"), nodeSetsUpNetwork}, // see composeroute
	{"networks.enable_ipv4", hasOnlyTexts(truePattern), nodeSetsUpNetwork},
	{"networks.enable_ipv6", hasOnlyTexts(falsePattern), nodeSetsUpNetwork},
	{"networks.ipam", hasOnlyTexts("default"), nodeSetsUpNetwork},
}

var droppedServiceKeys = []droppedKeys{
	{"cgroup cgroup_parent", hasOnlyTexts("private"), "the node gives each container a cgroup of its own"},
	{"configs.uid configs.gid configs.mode", hasOnlyTexts("0?o?444|292"),
		"a config is a read-only file that every user can read; to set its owner or mode, make it a secret"},
	{"deploy.endpoint_mode", hasOnlyTexts("vip"), "the name of a service has one address for all its replicas"},
	{"healthcheck", hasTestOrIsDisabled,
		"it is not used without a test; write a string, or a list that begins with CMD or CMD-SHELL"},
	{"isolation", hasOnlyTexts("default"), "a container has no such setting"},
	{"logging.driver", hasOnlyTexts("json-file|local|none|syslog|journald"), nodeKeepsLog},
	{"logging.options", hasOnlyKeys("max-size max-file compress"), nodeKeepsLog}, // every node limits its logs
	{"networks.driver_opts networks.interface_name networks.link_local_ips", nil, nodeSetsUpNetwork},
	{"networks.mac_address networks.gw_priority networks.priority", nil, nodeSetsUpNetwork},
	{"pull_refresh_after", nil, "there is no interval; with `pull_policy: always` or `refresh`, each deploy of the project looks for a newer image"},
	{"tty", hasOnlyTexts(falsePattern), "a program has no terminal, so it may buffer its output"},
	{"volume_driver", hasOnlyTexts("local"), "a volume is a folder on one node"},
	{"volumes.bind.propagation", hasOnlyTexts("r?private"), noSuchMountSetting},
	{"volumes.bind.recursive", hasOnlyTexts("enabled"), noSuchMountSetting},
	{"volumes.tmpfs.size", nil, tmpfsIsScratch},
	{"volumes.volume.nocopy", hasOnlyTexts(falsePattern), volumeIsFilled},
}

// hasOnlyTexts returns a function that reports whether each text in a value is empty or matches expr, ignoring case.
func hasOnlyTexts(expr string) func(*compose.Value) bool {
	return func(v *compose.Value) bool {
		for item := range v.All() {
			if item.Text != "" && !matchesRegexp("^(?i:"+expr+")$", item.Text) {
				return false
			}
		}
		return true
	}
}

func hasTestOrIsDisabled(check *compose.Value) bool {
	test := check.Get("test")
	hasKind := len(test.Items) > 0 && matchesRegexp(`^(CMD|CMD-SHELL|NONE)$`, test.Items[0].Text)
	return test.Text != "" || hasKind || !hasOnlyTexts(falsePattern)(check.Get("disable"))
}

// hasOnlyKeys returns a function that reports whether a value is a map in which each key matches one of the patterns.
func hasOnlyKeys(patterns string) func(*compose.Value) bool {
	isOther := func(item *compose.Value) bool { return !matchesKeyPatterns(item.Key, patterns) }
	return func(v *compose.Value) bool { return v.IsMap && !slices.ContainsFunc(v.Items, isOther) }
}

// warnOfUnusedKeys checks all keys of the project, at any depth.
func (p *composeProject) warnOfUnusedKeys() {
	top := keyChecker{keySchema: projectSchema, notes: &p.d.notes, ignored: listIgnoredKeys(p.Other)}
	top.checkKeys("", slices.Concat(p.Other.Items, p.Unmerged))
	for _, v := range p.Unmerged {
		if v.Key == extensionKey && p.isFlat() && !top.ignored.coversKey(v.Key) {
			top.notes.warnOfKey(v.Key, v, "it has no effect at the top of an included file; move it to the main file")
		}
	}
	for _, s := range p.services {
		k := keyChecker{keySchema: serviceSchema, notes: &s.c.notes, ignored: listIgnoredKeys(s.Settings)}
		if !s.c.hasImage() {
			k.dropped = nil // the comments of a program on the machine name volumes, networks and so on as a whole
		}
		if !p.isFlat() {
			k.inComments = unneededKeys
		}
		if s.adjustsImageCheck() {
			k.dropped = slices.DeleteFunc(slices.Clone(k.dropped), func(d droppedKeys) bool { return d.paths == "healthcheck" })
		}
		k.checkKeys("", slices.Concat(s.Settings.Items, s.Extends))
		s.unknownKeys = k.unknown
	}
}

// warnOfDependencyOptions warns of the options of an active dependency that starts_after does not have.
func (s *composeService) warnOfDependencyOptions(on compose.Dependency) {
	if v := on.Options.Get("restart"); !hasOnlyTexts(falsePattern)(v) {
		s.c.warnOfKey("depends_on.restart", v, "a service does not restart with its dependency, so it must reconnect")
	}
	if v := on.Options.Get("required"); !hasOnlyTexts(truePattern)(v) {
		s.c.warnOfKey("depends_on.required", v, "a service waits for each deployed dependency, even if that fails")
	}
}

func (n *notes) warnOfKey(path string, v *compose.Value, why string) {
	n.addWarning("%s (%s): %s", textutil.Shorten(path, maxQuoted), formatPosition(v.File, v.Line), why)
}

// keyChecker compares a service, or the rest of a project, with its schema.
type keyChecker struct {
	keySchema
	notes      *notes
	ignored    ignoredKeys
	inComments string   // patterns for the dropped keys that the reader of an imported file finds in its comments
	unknown    []string // the paths of the unknown keys that were found
	count      int      // of the warnings
}

// checkKeys checks the items of the map at the path parent, and everything inside them.
func (k *keyChecker) checkKeys(parent string, items []*compose.Value) {
	known := strings.Fields(k.keysByPath[parent])
	for _, v := range items {
		switch path := strings.TrimPrefix(parent+"."+v.Key, "."); {
		case k.count >= maxKeyWarnings:
			return
		case strings.HasPrefix(v.Key, "x-") || k.ignored.coversKey(path):
		case slices.Contains(known, v.Key):
			k.checkKnownKey(path, v)
		default:
			k.notes.warnOfKey(path, v, unknownKey+"; "+adviseOnUnknownKey(v.Key, known))
			k.unknown = append(k.unknown, path)
			k.count++
		}
	}
}

func (k *keyChecker) checkKnownKey(path string, v *compose.Value) {
	if why := k.findReasonForDrop(path, v); why != "" {
		k.notes.warnOfKey(path, v, why)
		k.count++
	}
	entries := []*compose.Value{v}
	if v.IsList || matchesKeyPatterns(path, k.namedMaps) {
		entries = v.Items
	}
	for _, entry := range entries {
		if entry.IsMap && k.keysByPath[path] != "" {
			k.checkKeys(path, entry.Items)
		}
	}
}

// findReasonForDrop returns "" if a known key needs no warning.
func (k *keyChecker) findReasonForDrop(path string, v *compose.Value) string {
	if v.Text == "" && len(v.Items) == 0 || matchesKeyPatterns(path, k.inComments) {
		return ""
	}
	for _, d := range k.dropped {
		if matchesKeyPatterns(path, d.paths) && (d.isHarmless == nil || !d.isHarmless(v)) {
			return d.why
		}
	}
	return ""
}

func adviseOnUnknownKey(key string, known []string) string {
	advice, least := "check its spelling and its indentation", min(maxKeyTypos, len(key)/3)+1
	for _, name := range known {
		if len(key) > len(name)+maxKeyTypos {
			continue
		}
		if distance := textutil.EditDistance(strings.ToLower(key), name); distance < least {
			advice, least = fmt.Sprintf("did you mean %s?", name), distance
		}
	}
	return advice
}
