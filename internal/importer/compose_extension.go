package importer

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/syntax/repoaddress"
	"github.com/selfware/selfware/spec"
)

// This file applies x-selfware. In a service it has keys of a child, and at the top of a Compose file it has keys of the tree.

const extensionKey = "x-selfware"

// holdKey lets the connections to a TCP port wait until the new version of its service has started.
const holdKey = "hold_for_update"

var (
	// mergedKeys are the maps in which x-selfware replaces single entries. It replaces all other keys as a whole.
	mergedKeys = strings.Fields("env ports volumes mounts hosts secrets limits ulimits needs log update starts_after")
	// siteKeys are the keys of a port that may stand directly in x-selfware.
	siteKeys = strings.Fields("url redirect_from strip_path certificate allow basic_auth response_timeout http2")
	// structuralKeys would change which children the tree has.
	structuralKeys = strings.Fields("id name children supervisor pool func")
)

// extension returns the service's x-selfware, which is null unless the project is converted for apply.
func (s *composeService) extension() *compose.Value {
	if !s.p.isFlat() {
		return &compose.Value{IsNull: true}
	}
	return s.Settings.Get(extensionKey)
}

func (s *composeService) isJob() bool { return s.IsJob || !s.extension().Get("schedule").IsNull }

// hasOwnURL reports whether x-selfware gives the service a URL.
func (s *composeService) hasOwnURL() bool {
	hasURL := func(v *compose.Value) bool { return !v.Get("url").IsNull }
	return hasURL(s.extension()) || slices.ContainsFunc(s.extension().Get("ports").Items, hasURL)
}

func settingOf(v *compose.Value) *setting { return &setting{Value: *toSpecValue(v), file: v.File} }

// ignoredKeys are the keys of Compose whose errors and warnings the user accepts.
type ignoredKeys []string

// listIgnoredKeys reads ignore from the x-selfware of a service or of the project.
func listIgnoredKeys(settings *compose.Value) ignoredKeys {
	return settingOf(settings.Get(extensionKey).Get("ignore")).itemTexts()
}

// coversKey reports whether the list has a key such as configs.uid, or a key above it.
func (list ignoredKeys) coversKey(key string) bool {
	return slices.ContainsFunc(list, func(other string) bool { return strings.HasPrefix(key+".", other+".") })
}

// listExtensionKeys returns the items of an x-selfware, and reports those that it cannot have.
func (p *composeProject) listExtensionKeys(extension *compose.Value) (items []*compose.Value) {
	if !extension.IsMap && !extension.IsNull {
		p.flat.addError("%s (%s) must be a map, such as {url: https://shop.example.com}", extensionKey, formatPosition(extension.File, extension.Line))
		return nil
	}
	for _, v := range extension.Items {
		if v.Key == "" || slices.Contains(structuralKeys, v.Key) {
			p.flat.addError("%s cannot have the key %q (%s); remove it", extensionKey, v.Key, formatPosition(v.File, v.Line))
		} else {
			items = append(items, v)
		}
	}
	return items
}

// writeRootKeys lets the services be updated at the same time, and applies the x-selfware of the project. A single worker
// cannot have a deadline of its own, so the tree gets the longest.
func (p *composeProject) writeRootKeys() {
	update := p.d.rootKeys.findOrAddKey("update")
	update.findOrAddKey("per_child").value = "true"
	for _, v := range p.listExtensionKeys(p.Other.Get(extensionKey)) {
		if v.Key != "ignore" {
			p.d.rootKeys.replaceKey(v)
		}
	}
	deadline, isValid := parseSeconds(cmp.Or(update.valueOf("deadline"), composedeploy.DefaultDeadline.String()))
	for _, s := range p.services {
		startPeriod, _ := parseSeconds(s.peekSetting("healthcheck.start_period").textOrEmpty())
		own, _ := time.ParseDuration(s.extension().Get("update").Get("deadline").Text)
		longest := max(own, 2*startPeriod)
		if isValid && update.value == "" && longest > deadline {
			deadline, update.findOrAddKey("deadline").value = longest, formatDuration(longest)
		}
	}
}

// applyExtension gives the child the keys of the service's x-selfware.
func (s *composeService) applyExtension() {
	if s.isJob() {
		s.dropRestartPolicy()
	}
	var forSite []*compose.Value
	for _, v := range s.p.listExtensionKeys(s.extension()) {
		switch {
		case v.Key == "ignore", v.IsNull && slices.Contains(siteKeys, v.Key) && len(s.routes) == 0:
		case slices.Contains(siteKeys, v.Key):
			forSite = append(forSite, v)
		case v.Key == "backup":
			s.checkRepository(v)
			s.c.setKey(v.Key, formatFlow(s.moveBackupValuesToSecrets(v)), settingOf(v))
		case v.Key == "scratch" && !v.IsNull:
			s.applyOwnScratch(v)
		default:
			s.c.replaceKey(v)
		}
	}
	if s.c.valueOf("env_file") != "" && s.c.valueOf("env_format") == "" {
		s.c.setKey("env_format", composeEnvFormat, nil)
	}
	s.encryptExtensionCommands()
	if len(forSite) > 0 {
		s.applySiteKeys(forSite)
	}
	_, err := time.ParseDuration(s.extension().Get("update").Get("deadline").Text)
	if err == nil && s.c.valueOf("replicas") == "" { // writeRootKeys has used it
		s.c.setKey("update.deadline", "", nil)
	}
}

// replaceKey sets the key of v below e. A null value removes the key.
func (e *yamlEntry) replaceKey(v *compose.Value) {
	target := e.findOrAddKey(v.Key)
	switch {
	case v.IsNull:
		*target = yamlEntry{key: v.Key}
	case e.key == "" && v.IsMap && slices.Contains(mergedKeys, v.Key):
		target.from = settingOf(v)
		for _, item := range v.Items {
			target.replaceKey(item)
		}
	case e.key == "ports" && v.IsMap && v.Get("protocol").IsNull && v.Get(holdKey).IsNull:
		port := toSpecValue(v)
		port.Items = append(port.Items, &spec.Value{Key: holdKey, Text: "true"})
		*target = yamlEntry{key: v.Key, value: formatFlow(port), from: settingOf(v)}
	case e.key == "env" && v.Template != "":
		*target = yamlEntry{key: v.Key, value: formatEncrypted(v.Text), from: settingOf(v)}
	default:
		*target = yamlEntry{key: v.Key, value: formatFlow(toSpecValue(v)), from: settingOf(v)}
	}
}

// checkRepository refuses wrong flags of restic, and a password in an address that does not become a secret.
func (s *composeService) checkRepository(backup *compose.Value) {
	for _, v := range backup.Get("env").Items {
		if err := repoaddress.CheckVariable(v.Key, v.Text); err != nil && v.Template == "" {
			s.p.flat.addError("%s (%s): %v", s.Name, formatPosition(v.File, v.Line), err)
		}
	}
	if to := backup.Get("to"); repoaddress.Password(to.Text) != "" {
		s.p.flat.addError("%s (%s): backup.to has a password, which would not be encrypted; %s",
			s.Name, formatPosition(to.File, to.Line), repoaddress.Advise(to.Text, `"${BACKUP_LOGIN}"`))
	}
}

// moveBackupValuesToSecrets returns the key backup with a secret in place of each variable that comes from outside.
func (s *composeService) moveBackupValuesToSecrets(backup *compose.Value) *spec.Value {
	converted := toSpecValue(backup)
	at := slices.Index(backup.Items, backup.Get("env"))
	for i, v := range backup.Get("env").Items {
		if v.Template != "" {
			name := s.p.treeName() + "/" + toIdentifier(v.Key+"."+s.c.id)
			s.p.flat.Secrets = append(s.p.flat.Secrets, composedeploy.Secret{Name: name, Value: v.Text})
			converted.Items[at].Items[i] = &spec.Value{Key: v.Key, IsMap: true, Items: []*spec.Value{{Key: "secret", Text: name}}}
		}
	}
	return converted
}

// applySiteKeys gives url and its related keys to the only TCP port of the service, which is then no longer published.
func (s *composeService) applySiteKeys(keys []*compose.Value) {
	ports := s.listSitePorts()
	if len(ports) == 0 || slices.ContainsFunc(ports, func(p parsedPort) bool { return p.number != ports[0].number }) {
		why, example := "has no known TCP port", parsedPort{entry: &yamlEntry{key: "http"}, number: 8000}
		if len(ports) > 0 {
			why, example = "has several TCP ports", ports[0]
		}
		s.p.flat.addError("%s: %s (%s): the service %s; name the port, as in `%s: {ports: {%s: {listen: %d, %[2]s: %[8]s}}}`", s.Name, keys[0].Key,
			formatPosition(keys[0].File, keys[0].Line), why, extensionKey, example.entry.key, example.number, formatFlow(toSpecValue(keys[0])))
		return
	}
	for i, port := range ports {
		if i > 0 && !s.extension().Get("ports").Get(port.entry.key).Get("url").IsNull {
			continue // it has a URL of its own, such as a restricted path
		}
		port.keys.Items = slices.DeleteFunc(port.keys.Items, func(old *spec.Value) bool {
			return old.Key == "publish" || slices.ContainsFunc(keys, func(v *compose.Value) bool { return v.Key == old.Key })
		})
		for _, v := range keys {
			if i == 0 { // a port may be listed several times, but a URL may not
				port.keys.Items = append(port.keys.Items, toSpecValue(v))
			}
		}
		port.entry.value, port.entry.from = formatFlow(port.keys), settingOf(keys[0])
	}
}

// parsedPort is an entry of a child's ports.
type parsedPort struct {
	entry  *yamlEntry
	keys   *spec.Value
	number int // inside the container
}

// listSitePorts returns the child's TCP ports that the service lists in ports or expose, or else all its TCP ports.
func (s *composeService) listSitePorts() []parsedPort {
	var all, listed []parsedPort
	for _, e := range s.c.findOrAddKey("ports").below {
		keys, err := spec.ReadDocument("", []byte(e.value))
		if err != nil || !keys.IsMap {
			continue
		}
		sec := sectionFromMap("", keys)
		number, _ := strconv.Atoi(sec.peekSetting("listen").textOrEmpty())
		if sec.peekSetting("protocol").textOrEmpty() == "udp" {
			continue
		}
		all = append(all, parsedPort{e, keys, number})
		if slices.ContainsFunc(s.Ports, func(p compose.Port) bool { return number >= p.Target && number < p.Target+p.Count }) {
			listed = append(listed, all[len(all)-1])
		}
	}
	if len(listed) > 0 {
		return listed
	}
	return all
}

// formatFlow returns a value as one line of YAML, without the keys that are null. It returns "" for null.
func formatFlow(v *spec.Value) string {
	var items []string
	for _, item := range v.Items {
		switch {
		case !v.IsMap:
			items = append(items, cmp.Or(formatFlow(item), "null"))
		case !item.IsNull:
			items = append(items, yamlQuote(item.Key)+": "+formatFlow(item))
		}
	}
	switch {
	case v.IsNull:
		return ""
	case v.IsMap:
		return "{" + strings.Join(items, ", ") + "}"
	case v.IsList:
		return "[" + strings.Join(items, ", ") + "]"
	case matchesRegexp(`^(true|True|TRUE|false|False|FALSE|\d[\w.]*)$`, v.Text): // a variable may have supplied it, so quotes say nothing about its type
		return v.Text
	}
	return yamlQuote(v.Text)
}
