package composeroute

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/spec"
)

// This file reads the configuration of Traefik itself: its flags, variables and files.

// The settings of Traefik that are converted, or that do not decide who gets through.
const (
	harmlessTraefikSettings = "api api.* ping ping.* log log.* accesslog accesslog.* metrics metrics.* tracing tracing.* global.* " +
		"certificatesresolvers.* serverstransport.* configfile core.defaultrulesyntax experimental.http3 experimental.plugins.*"
	knownTraefikSettings = harmlessTraefikSettings + " entrypoints.* providers.docker providers.docker.* providers.swarm providers.swarm.* " +
		"providers.file.filename providers.file.directory providers.file.watch providers.providersthrottleduration"
	knownProviderOptions = "exposedbydefault constraints network defaultrule endpoint watch swarmmode *refreshseconds " +
		"allowemptyservices httpclienttimeout"
	knownEntryPointOptions = "address asdefault http.middlewares http.redirections.entrypoint.* http.tls http.tls.certresolver http.tls.domains* " +
		"http2.* http3 http3.* transport.* forwardedheaders.* observability.* reuseport"
	knownFileSettings = "http tls http.routers.* http.middlewares.* http.services.* http.serverstransports.* tls.certificates.* tls.stores.* " +
		"tls.options.*.minversion tls.options.*.ciphersuites tls.options.*.curvepreferences tls.options.*.snistrict"
	knownTraefikMounts = "/letsencrypt /acme /acme.json /certs /certificates /log /logs /run/secrets/* /etc/traefik/acme /etc/traefik/certs"
	// dataSettings name files that configure no route.
	dataSettings = "*.acme.storage *log.filepath *.certfile *.keyfile *.usersfile"
)

// readStaticSettings returns the static configuration. Traefik takes it from a file, or else from its flags, or else from
// its variables.
func (t *traefik) readStaticSettings() settings {
	flags, variables := t.readFlags(), make(settings)
	for _, name := range sortedKeys(t.self.env) {
		if key, found := strings.CutPrefix(name, "TRAEFIK_"); found {
			variables.addValue(strings.ReplaceAll(key, "_", "."), t.self.env[name])
		}
	}
	used := flags
	if file := t.findStaticFile(flags["configfile"]); file != "" {
		used = t.readConfigFile(file)
	} else if len(flags) == 0 {
		used = variables
		t.addObstacle("%s", t.self.envDoubt)
	}
	for _, ignored := range []settings{flags, variables} {
		for _, key := range sortedKeys(ignored) {
			isSame := ignored[key] == used[key] || isListed("providers.docker *.http.tls", key) && used.hasSection(key)
			if isListed("entrypoints.* providers.*", key) && !isSame {
				t.addObstacle("the proxy %s has %.100s apart from its other settings, but Traefik reads either a file, or flags, or variables", t.self.Name, key)
			}
		}
	}
	t.refuseSetting("the setting", used.findUnlisted(knownTraefikSettings))
	return used
}

func (t *traefik) readFlags() settings {
	flags, words, items := make(settings), t.self.Command.Words, t.self.Settings.Get("command").Items
	for i := 0; i < len(words); i++ {
		if i == 0 && words[i] == "traefik" {
			continue
		}
		flag, isFlag := strings.CutPrefix(words[i], "--")
		if !isFlag {
			t.addObstacle("the command of the proxy %s has more than flags", t.self.Name)
			continue
		}
		key, value, hasValue := strings.Cut(flag, "=")
		if !hasValue && i+1 < len(words) && !strings.HasPrefix(words[i+1], "-") && words[i+1] != "" {
			i++
			value = words[i]
		} else if !hasValue {
			value = "true"
		}
		if i < len(items) && items[i].UnsetVariable != "" {
			value = textOrVariable(items[i])
		}
		flags.addValue(key, value)
	}
	return flags
}

// findStaticFile returns the path of the static configuration in the container, or "" if there is certainly none.
func (t *traefik) findStaticFile(named string) string {
	if named != "" {
		return path.Join("/", named)
	}
	for _, folder := range []string{"/etc/traefik", t.self.env["XDG_CONFIG_HOME"], cmp.Or(t.self.env["HOME"], "/root") + "/.config", "/"} {
		for _, file := range []string{"traefik.toml", "traefik.yaml", "traefik.yml"} {
			name := path.Join("/", folder, file)
			m := t.findMount(name)
			if m == nil {
				continue
			}
			if _, err := os.Stat(m.file); err != nil {
				t.addObstacle("import cannot see the configuration that the proxy %s may have in %s", t.self.Name, m.target)
			}
			if _, err := os.Lstat(t.pathOnMachine(name)); !errors.Is(err, fs.ErrNotExist) {
				return name
			}
		}
	}
	return ""
}

// readConfigFile reads a YAML file of the container. Any other file is an obstacle.
func (t *traefik) readConfigFile(name string) settings {
	const maxValues = 20_000
	values := make(settings)
	text, err := t.readMountedFile(name)
	if err != nil {
		t.addObstacle("%v", err)
		return values
	}
	if isListed(".yml .yaml", path.Ext(name)) && !strings.Contains(text, "{{") && spec.CountValues(text) <= maxValues {
		if document, err := spec.ReadDocument(name, []byte(text)); err == nil && document.IsMap {
			values.addDocument("", document)
			return values
		}
	}
	t.addObstacle("the file %.100s of the proxy %s may restrict access, and import reads only plain YAML", name, t.self.Name)
	return values
}

// readDynamicFiles returns the settings of Traefik's file provider.
func (t *traefik) readDynamicFiles() settings {
	var files []string
	if name, isSet := t.static["providers.file.filename"]; isSet {
		files = append(files, path.Join("/", name))
	}
	if folder, isSet := t.static["providers.file.directory"]; isSet {
		files = append(files, t.listDynamicFiles(path.Join("/", folder))...)
	}
	all := make(settings)
	for _, name := range files {
		for key, value := range t.readConfigFile(name) {
			if _, isRepeated := all[key]; isRepeated && strings.HasPrefix(key, "http.") {
				t.addObstacle("two files of the proxy %s define the same router, middleware or service", t.self.Name)
			}
			all.addValue(key, value)
		}
	}
	t.refuseSetting("the setting", all.findUnlisted(knownFileSettings))
	return all
}

func (t *traefik) listDynamicFiles(folder string) []string {
	found, around, isComplete := make(map[string]bool), t.findMount(folder), true
	for _, m := range t.mounts {
		root := m.target
		if m == around {
			root = folder
		} else if !paths.IsWithin(root, strings.TrimSuffix(folder, "/")) {
			continue
		}
		files, err := t.listMountedFiles(root)
		isComplete = isComplete && err == nil
		for _, name := range files {
			if isListed(".toml .yaml .yml", strings.ToLower(path.Ext(name))) {
				found[name] = true
			}
		}
	}
	if !isComplete || len(found) == 0 {
		t.addObstacle("import cannot see the configuration that the proxy %s has in %.100s", t.self.Name, folder)
	}
	return sortedKeys(found)
}

// acceptDataMounts accepts the mounts in which some settings put certificates, logs and users.
func (t *traefik) acceptDataMounts(from settings) {
	for key, value := range from {
		if !isListed(dataSettings, key) {
			continue
		}
		for _, name := range splitList(value) {
			if m := t.findMount(path.Join("/", name)); m != nil {
				m.isRead = true
			}
		}
	}
}

// readProvider finds the options with which Traefik reads the labels of containers.
func (t *traefik) readProvider() {
	providers := t.static.groupByName("providers.")
	hasDocker, hasSwarm := t.static.hasSection("providers.docker"), t.static.hasSection("providers.swarm")
	switch {
	case hasDocker && hasSwarm:
		t.addObstacle("import cannot tell whether the provider docker or swarm of the proxy %s serves it", t.self.Name)
	case hasDocker:
		t.provider = providers["docker"]
	case hasSwarm:
		t.provider = providers["swarm"]
	case len(providers) > 0:
		t.addObstacle("the proxy %s does not read labels, because its provider docker is off", t.self.Name)
	}
	t.isSwarm = hasSwarm || isTrue(t.provider["swarmmode"])
	if value := t.provider[""]; value == "" || isTrue(value) {
		delete(t.provider, "")
	}
	t.refuseSetting("the provider's option", t.provider.findUnlisted(knownProviderOptions))
}

// entryPoint is a port at which Traefik listens.
type entryPoint struct {
	options settings
	port    int // of the machine; 0 if it is not public
	// obstacle applies to the routes at this entry point.
	obstacle string
}

// readEntryPoints reads the entry points. If the proxy declares none, the usual names stand for the usual ports.
func (t *traefik) readEntryPoints() {
	const maxEntryPoints = 100
	declared, hasAddress := t.static.groupByName("entrypoints."), false
	for _, options := range declared {
		hasAddress = hasAddress || options["address"] != ""
	}
	if !hasAddress {
		for name, address := range (settings{"web": ":80", "http": ":80", "websecure": ":443", "https": ":443"}) {
			t.static["entrypoints."+name+".address"] = address
		}
		if len(declared) > 0 {
			t.addObstacle("the entry points of the proxy %s have options, but no address", t.self.Name)
		}
		declared = t.static.groupByName("entrypoints.")
	}
	if len(declared) > maxEntryPoints {
		t.addObstacle("the proxy %s has more than %d entry points", t.self.Name, maxEntryPoints)
		return
	}
	for _, name := range sortedKeys(declared) {
		t.entryPoints[name] = t.readEntryPoint(name, declared[name])
		if value, isSet := declared[name]["asdefault"]; isTrue(value) {
			t.defaultEntryPoints = append(t.defaultEntryPoints, name)
		} else if isSet && !isFalse(value) {
			t.refuseSetting("the setting", "entrypoints."+name+".asdefault")
		}
	}
	if t.defaultEntryPoints == nil {
		delete(declared, "traefik") // it is only for Traefik's own pages
		t.defaultEntryPoints = sortedKeys(declared)
	}
}

func (t *traefik) readEntryPoint(name string, options settings) entryPoint {
	e := entryPoint{options: options}
	host, port, _ := net.SplitHostPort(strings.TrimSuffix(options["address"], "/tcp"))
	inside, err := strconv.Atoi(port)
	if err != nil || host != "" && !net.ParseIP(host).IsUnspecified() {
		e.obstacle = "the entry point " + name + " listens only on " + strconv.Quote(options["address"])
		return e
	}
	e.port, e.obstacle = t.findPublicPort(inside)
	if _, hasOwnValue := options[""]; hasOwnValue {
		e.obstacle = fmt.Sprintf("import cannot convert a value of entrypoints.%.100s itself; remove that setting, because its address already creates the entry point", name)
	} else if option := options.findUnlisted(knownEntryPointOptions); option != "" {
		e.obstacle = describeUnknown("the setting", "entrypoints."+name+"."+option)
	}
	return e
}
