package fields_test

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/syntax/expand"
	"github.com/selfware/selfware/internal/treeinfo/fields"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// expandedTexts has the texts of a tree.Program in which $(NAME) is expanded, by their paths of fields. The place decides
// whether the text may contain a secret. For a list, it is the place of the first word.
var expandedTexts = map[string]expand.Place{
	"Argv":                      expand.Command,
	"Container.Entrypoint.List": expand.Command,
	"Env":                       expand.EnvValue,

	"BeforeStart.Argv": expand.Command,
	"AfterStart.Argv":  expand.Command,
	"BeforeStop.Argv":  expand.Command,
	"AfterStop.Argv":   expand.Command,
	"Reload.Run.Argv":  expand.Command,

	"Probe.TCP":      expand.Address,
	"Probe.HTTP":     expand.Address,
	"Probe.GRPC":     expand.Address,
	"Probe.Exec":     expand.Command,
	"Readiness.TCP":  expand.Address,
	"Readiness.HTTP": expand.Address,
	"Readiness.GRPC": expand.Address,
	"Readiness.Exec": expand.Command,
	"Liveness.TCP":   expand.Address,
	"Liveness.HTTP":  expand.Address,
	"Liveness.GRPC":  expand.Address,
	"Liveness.Exec":  expand.Command,
}

// literalTexts has all other texts of a tree.Program. In them, $(NAME) stays as it is.
var literalTexts = []string{
	"Func", "Dir", "User", "Group", "PIDFile", "NotifySocket", "StopSignal", "Reload.Signal", "WatchFiles",
	"EnvFile", "MoreEnvFiles", "EnvInherit", "Secrets", "SecretEnv", "EncryptEnv", "OnSecret",
	"Capabilities.List", "Writes.List", "Log.To", "Log.File", "Log.Socket",
	"Ports.Name", "Ports.IP", "Uses",
	"Files.Arch", "Files.Path", "Files.URL", "Files.SHA256", "Files.Digest", "Scratch",
	"Volumes.Name", "Volumes.Path", "Volumes.Subfolder",
	"Container.Image", "Container.Info.Version", "Container.Info.HealthCheck", "Container.Scratch", "Container.Hosts", "Container.Hostname",
	"Container.SecretAccess.Owner", "Container.SecretAccess.Group", "Container.UnsetEnv",
	"Container.Folders.Arch", "Container.Folders.Path", "Container.Folders.URL", "Container.Folders.SHA256", "Container.Folders.Digest",
	"Container.Mounts.Path", "Container.Mounts.File", "Container.Mounts.Host",
	"Container.Mounts.Files.Arch", "Container.Mounts.Files.Path", "Container.Mounts.Files.URL",
	"Container.Mounts.Files.SHA256", "Container.Mounts.Files.Digest",
	"Container.FirstContent.Path", "Container.FirstContent.File", "Container.FirstContent.Host",
	"Container.FirstContent.Files.Arch", "Container.FirstContent.Files.Path", "Container.FirstContent.Files.URL",
	"Container.FirstContent.Files.SHA256", "Container.FirstContent.Files.Digest",
}

const portReference = "$(PORT)"

// visitTexts calls visit for each free text in v, with its path of fields. It first gives each nil pointer, list and map
// one element, so that it reaches every field.
func visitTexts(v reflect.Value, path string, visit func(path string, text reflect.Value)) {
	switch v.Kind() {
	case reflect.String:
		if v.Type() == reflect.TypeFor[string]() { // any other type is a choice from a list
			visit(path, v)
		}
	case reflect.Struct:
		for field, value := range v.Fields() {
			visitTexts(value, strings.TrimPrefix(path+"."+field.Name, "."), visit)
		}
	case reflect.Pointer:
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		visitTexts(v.Elem(), path, visit)
	case reflect.Slice:
		if v.IsNil() {
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		}
		visitTexts(v.Index(0), path, visit)
	case reflect.Map:
		key, value := reflect.Zero(v.Type().Key()), reflect.New(v.Type().Elem()).Elem()
		if v.IsNil() {
			v.Set(reflect.MakeMap(v.Type()))
		}
		if stored := v.MapIndex(key); stored.IsValid() {
			value.Set(stored)
		}
		visitTexts(value, path, visit)
		v.SetMapIndex(key, value)
	}
}

// programWithReferences returns a program in which every text is portReference.
func programWithReferences() *tree.Program {
	p := new(tree.Program)
	visitTexts(reflect.ValueOf(p), "", func(_ string, text reflect.Value) { text.SetString(portReference) })
	return p
}

// collectTexts returns the texts of p by their paths of fields.
func collectTexts(p *tree.Program) map[string]string {
	texts := make(map[string]string)
	visitTexts(reflect.ValueOf(p), "", func(path string, text reflect.Value) { texts[path] = text.String() })
	return texts
}

func TestEveryTextIsExpandedOrLiteral(t *testing.T) {
	texts := collectTexts(new(tree.Program))
	for _, path := range slices.Concat(slices.Sorted(maps.Keys(expandedTexts)), literalTexts) {
		if _, exists := texts[path]; !exists {
			t.Errorf("%s is listed twice, or is not a text of tree.Program", path)
		}
		delete(texts, path)
	}
	for _, path := range slices.Sorted(maps.Keys(texts)) {
		t.Errorf("is $(NAME) expanded in %s? Add it to expandedTexts or literalTexts in internal/treeinfo/fields/expansion_test.go. "+
			"docs/reference/programs.md promises expansion in commands, env, health checks and hooks", path)
	}
}

// checkExpansion checks a function that expands a program. where names the function, and expandedAt returns what it must
// make of portReference at a place.
func checkExpansion(t *testing.T, where string, expandProgram func(*tree.Program) *tree.Program, expandedAt func(expand.Place) string) {
	t.Helper()
	original := programWithReferences()
	got := collectTexts(expandProgram(original))
	for _, path := range slices.Sorted(maps.Keys(got)) {
		at, isExpanded := expandedTexts[path]
		switch text := got[path]; {
		case isExpanded && text == portReference:
			t.Errorf("%s is not expanded: add it to %s", path, where)
		case isExpanded && text != expandedAt(at):
			t.Errorf("%s: %s gives %q, want %q", path, where, text, expandedAt(at))
		case slices.Contains(literalTexts, path) && text != portReference:
			t.Errorf("%s is in literalTexts, but %s changes it to %q", path, where, text)
		}
	}
	for path, text := range collectTexts(original) {
		if text != portReference {
			t.Errorf("%s is changed in the original program: %s must copy it first", path, where)
		}
	}
}

// TestExpansionOfPorts covers the programs with `expand: ports`.
func TestExpansionOfPorts(t *testing.T) {
	fillPort := func(p *tree.Program) *tree.Program { return p.With(tree.Variables{"PORT": "80"}) }
	checkExpansion(t, "Program.With in tree/variables.go", fillPort, func(expand.Place) string { return "80" })
}

// TestExpansionOfEnv covers the programs with `expand: env`.
func TestExpansionOfEnv(t *testing.T) {
	describePlace := func(at expand.Place) string { return fmt.Sprintf("expand.Place(%d)", at) }
	rewrite := func(p *tree.Program) *tree.Program {
		return expand.Rewrite(*p, func(_ string, at expand.Place, _ string) string { return describePlace(at) })
	}
	checkExpansion(t, "Rewrite in internal/syntax/expand/expand.go", rewrite, describePlace)
}

// TestAddressesOfHealthChecksAreChecked covers the two mistakes that a tree file can make in the address of any health check.
func TestAddressesOfHealthChecksAreChecked(t *testing.T) {
	for _, f := range fields.All {
		if expandedTexts[f.Name] == expand.Address && isOfHealthCheck(f.Name) {
			t.Run(f.Keys, func(t *testing.T) { checkAddressKey(t, f.Keys) })
		}
	}
}

// isOfHealthCheck reports whether Type.Field belongs to a startup, readiness or liveness check.
func isOfHealthCheck(name string) bool {
	typeName, _, _ := strings.Cut(name, ".")
	return slices.Contains([]string{"Probe", "Readiness", "Liveness"}, typeName)
}

// checkAddressKey checks a key such as probe.tcp.
func checkAddressKey(t *testing.T, key string) {
	check, kind, _ := strings.Cut(key, ".")
	parse := func(ports, address string) error {
		file := fmt.Sprintf("name: shop\nchildren: [{id: a, run: ./a, expand: ports, ports: {%s}, %s: {%s: %q}}]", ports, check, kind, address)
		_, err := spec.Parse("shop.yaml", []byte(file))
		return err
	}
	const ports, hostPort = "http: 8080", "127.0.0.1:" + portReference
	address := hostPort
	asHostPort := parse(ports, address)
	if asHostPort != nil {
		address = "http://" + hostPort + "/"
	}
	if err := parse(ports, address); err != nil {
		t.Fatalf("%s accepts %s neither as host:port nor in a URL: see its entry and %sTypeKeys in spec/keys_health.go\n%v\n%v",
			key, hostPort, check, asHostPort, err)
	}
	for want, err := range map[string]error{
		"nothing sets $(PORT)":               parse("", address),
		"the node listens on 127.0.0.1:8080": parse(ports, strings.Replace(address, portReference, "8080", 1)),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s gets the error %v, want %q: add the key to checkHealthTargets in spec/check_ports.go", key, err, want)
		}
	}
}
