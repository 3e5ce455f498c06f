package compose

import (
	"cmp"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/syntax/composeenv"
)

// Service is a service after all files have been merged.
type Service struct {
	Name string
	// Settings is the map of all keys of the service, including those that have a field here. The keys
	// environment, labels, sysctls, networks and depends_on are maps, even if the file has a list.
	Settings *Value
	// Extends has each key extends that was followed for the service. Settings no longer has them.
	Extends []*Value
	// IsJob is true for an entry of jobs.
	IsJob bool
	// Err says why the service is incomplete.
	Err error
	// Dir is the folder of the project that has the service.
	Dir string

	Image    string
	HasBuild bool
	// BuildContext is the absolute path of the folder from which the image is built, if it is a local folder.
	BuildContext string
	// IsEnabled is false if the service has profiles and none of them is active.
	IsEnabled   bool
	Entrypoint  Command
	Command     Command
	Environment []Variable
	EnvFiles    []EnvFile
	Mounts      []Mount
	Secrets     []FileGrant
	Configs     []FileGrant
	// Ports has the entries of ports, followed by the entries of expose.
	Ports      []Port
	Links      []Host
	ExtraHosts []Host
	// Dependencies has those of depends_on, and those that keys such as links imply.
	Dependencies []Dependency
	// HostNames are the names by which other services reach this one.
	HostNames []string

	emptyInherited []string // see variable_use.go
}

// Variable is an entry of environment.
type Variable struct {
	Name, Value string
	// IsInherited is true if neither the compose file nor .env gives a value. Compose then passes on the
	// variable from its own environment.
	IsInherited bool
	// IsFromOutside is true if .env or the environment has supplied a part of Value.
	IsFromOutside bool
}

// EnvFile is an entry of env_file.
type EnvFile struct {
	Path       string // absolute
	Name       string // relative to the project
	IsOptional bool
	// IsRaw is true if quotes and dollar signs in the file have no special meaning.
	IsRaw bool
	// Text is the content of the file.
	Text string
	// Entries have the values that the container gets. A bare name has the value of the project's variable
	// of that name, and IsBare only if there is none.
	Entries []composeenv.Entry
	// Err says why the file could not be read or parsed.
	Err error
}

// The conditions of a dependency.
const (
	ConditionStarted   = "service_started"
	ConditionHealthy   = "service_healthy"
	ConditionCompleted = "service_completed_successfully"
)

// Dependency is a service that must start first.
type Dependency struct {
	Service   string
	Condition string
	// From is the key of the service that states the dependency.
	From *Value
	// Options is the map with condition, restart and required. It is null for an implied dependency.
	Options *Value
}

// decodeService decodes the service v. secrets and configs are the top-level maps of the project.
func (s *scope) decodeService(v, secrets, configs *Value, activeProfiles []string) *Service {
	profiles := v.Get("profiles").itemTexts()
	s.countWork(len(profiles) * len(activeProfiles))
	service := &Service{
		Name: v.Key, Settings: v, Err: v.Get("extends").failure, Dir: v.dir, Extends: s.extends[v.Key], IsJob: s.isJob[v.Key],
		Image: v.Get("image").Text, HasBuild: !v.Get("build").IsNull,
		Entrypoint: DecodeCommand(v.Get("entrypoint")), Command: DecodeCommand(v.Get("command")),
		Dependencies: decodeDependencies(v), HostNames: decodeHostNames(v),
		BuildContext: decodeBuildContext(v.Get("build")), Ports: decodePorts(v),
		Links: decodeLinks(v.Get("links")), ExtraHosts: decodeExtraHosts(v.Get("extra_hosts")),
		Secrets: s.decodeFileGrants(v.Get("secrets"), secrets, SecretsDir),
		Configs: s.decodeFileGrants(v.Get("configs"), configs, "/"),
	}
	service.IsEnabled = len(profiles) == 0 || slices.ContainsFunc(activeProfiles, func(active string) bool {
		return active == "*" || s.work <= maxWork && slices.Contains(profiles, active)
	})
	for _, item := range v.Get("volumes").asList() {
		service.Mounts = append(service.Mounts, decodeMount(item))
	}
	service.Environment = s.decodeEnvironment(v.Get("environment"))
	service.EnvFiles = s.readEnvFiles(v.Get("env_file"), service.Environment)
	s.noteInheritedVariables(service)
	return service
}

// decodeEnvironment returns the variables of a map. It leaves out those whose value is a list or a map.
func (s *scope) decodeEnvironment(environment *Value) (variables []Variable) {
	for _, v := range environment.Items {
		switch {
		case v.isScalar():
			variables = append(variables, Variable{Name: v.Key, Value: v.Text, IsFromOutside: v.HasOutsideText()})
		case v.IsNull:
			value, isSet := s.inDotenv(v.Key)
			if isSet {
				value = s.valueOf(v.Key) // the environment takes precedence
				s.countWork(len(value))
			}
			variables = append(variables, Variable{Name: v.Key, Value: value, IsInherited: !isSet, IsFromOutside: true})
		}
	}
	return variables
}

// readEnvFiles reads the env files of a service. A variable in them is looked up in the project's
// variables, then in environment, and then in the earlier lines and files.
func (s *scope) readEnvFiles(list *Value, environment []Variable) (files []EnvFile) {
	own, earlier := make(map[string]string), make(map[string]string)
	for _, v := range environment {
		if !v.IsInherited {
			own[v.Name] = v.Value
		}
	}
	overrides := composeenv.FirstOf(s.lookUp, composeenv.FromMap(own))
	for _, v := range list.asList() {
		f := EnvFile{Path: v.absPath(v.scalarOrKey("path").Text), IsOptional: isFalse(v.Get("required").Text), IsRaw: v.Get("format").Text == "raw"}
		f.Name = s.relativePath(f.Path)
		if f.IsRaw {
			f.Entries, f.Err = s.parseRawEnvFile(f.Path)
		} else {
			f.Entries, f.Err = s.parseEnvFile(f.Path, overrides, composeenv.FromMap(earlier))
		}
		f.Text = s.files[f.Path].text
		for i := range f.Entries {
			e := &f.Entries[i]
			if e.IsBare {
				value, isSet := overrides(e.Name)
				e.Value, e.IsBare = value, !isSet
				s.countWork(len(value))
			}
			if !e.IsBare {
				earlier[e.Name] = e.Value
			}
		}
		files = append(files, f)
	}
	return files
}

func isTrue(text string) bool {
	return slices.Contains([]string{"true", "yes", "y", "on"}, strings.ToLower(text))
}

func isFalse(text string) bool {
	return slices.Contains([]string{"false", "no", "n", "off"}, strings.ToLower(text))
}

// parseRawEnvFile reads a file with "format: raw", in which a value is the rest of its line.
func (l *loader) parseRawEnvFile(path string) (entries []composeenv.Entry, err error) {
	text, err := l.readText(path)
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimLeft(line, " \t")
		if line != "" && line[0] != '#' && l.countWork(workPerValue) {
			name, value, hasValue := strings.Cut(line, "=")
			entries = append(entries, composeenv.Entry{Name: name, Value: value, IsBare: !hasValue, Line: i + 1, Source: strings.TrimSpace(line)})
		}
	}
	return entries, err
}

func decodeDependencies(service *Value) (dependencies []Dependency) {
	seen := make(map[string]bool)
	add := func(name string, from, options *Value) {
		if !seen[name] {
			seen[name] = true
			dependencies = append(dependencies, Dependency{name, cmp.Or(options.Get("condition").Text, ConditionStarted), from, options})
		}
	}
	dependsOn, implied := service.Get("depends_on"), &Value{IsNull: true}
	for _, v := range dependsOn.Items {
		add(v.Key, dependsOn, v)
	}
	if dependsOn.isScalar() {
		add(dependsOn.Text, dependsOn, implied)
	}
	for _, key := range []string{"links", "volumes_from"} {
		for _, text := range service.Get(key).itemTexts() {
			if name, _, _ := strings.Cut(text, ":"); !strings.HasPrefix(text, "container:") {
				add(name, service.Get(key), implied)
			}
		}
	}
	for _, key := range []string{"network_mode", "ipc", "pid"} {
		if name, ok := strings.CutPrefix(service.Get(key).Text, "service:"); ok {
			add(name, service.Get(key), implied)
		}
	}
	return dependencies
}

func decodeHostNames(service *Value) []string {
	names := []string{service.Key, service.Get("container_name").Text, service.Get("hostname").Text}
	for _, network := range service.Get("networks").Items {
		names = append(names, network.Get("aliases").itemTexts()...)
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}
