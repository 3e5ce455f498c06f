package doctor

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/deploy"
)

// unitFolders are where systemd looks, in its order.
var unitFolders = []string{"/etc/systemd/system", "/run/systemd/system", "/usr/local/lib/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system"}

// lostWithout says what the most important settings of the shipped unit are for.
var lostWithout = map[string]string{
	"Type":       "start returns before the node answers",
	"ExecReload": "no upgrade under running children",
	"Restart":    "the node may stay down",
	"KillMode":   "children may lose their grace, or outlive the node",
	"Delegate":   "no limits",
	"OOMPolicy":  "one child out of memory stops all",
}

// Unit returns the name of the shipped unit for the data dir; empty if there is none for it, or no systemd.
func (m Machine) Unit() string {
	switch further, ours := strings.CutPrefix(filepath.Clean(m.Dir), "/var/lib/selfware"); {
	case !ours || !m.has("/run/systemd/system"):
	case further == "":
		return "selfware-node.service"
	case further[0] == '-':
		return "selfware-node@" + further[1:] + ".service"
	}
	return ""
}

// service checks how systemd runs the node.
func (m Machine) service() []Finding {
	name, file := m.Unit(), "selfware-node.service"
	if name == "" {
		return nil
	} else if name != file {
		file = "selfware-node@.service"
	}
	return []Finding{m.unit(name, file), m.needrestart()}
}

func (m Machine) unit(name, file string) Finding {
	at := slices.IndexFunc(unitFolders, func(folder string) bool { return m.has(folder + "/" + file) })
	if at < 0 {
		return Found(Watch, "unit", "there is no %s: nothing starts the node at boot", file).Mend("install the package, or: make install")
	}
	shipped, _ := deploy.Units.ReadFile(file) // both are embedded
	want, got := unitSettings(string(shipped)), unitSettings(m.read(unitFolders[at]+"/"+file)+m.dropIns(name, file))
	var differ []string
	for _, key := range slices.Sorted(maps.Keys(want)) {
		switch {
		case got[key] == want[key]:
		case lostWithout[key] != "":
			differ = append(differ, key+" ("+lostWithout[key]+")")
		default:
			differ = append(differ, key)
		}
	}
	switch {
	case len(differ) > 0:
		return Found(Watch, "unit", "it differs from the shipped one in %s", strings.Join(differ, ", ")).
			Mend("see systemctl cat %s; with the package installed, systemctl revert %[1]s drops all changes", quoted(name))
	case m.InNode && !m.has("/etc/systemd/system/multi-user.target.wants/"+name):
		return Found(Watch, "unit", "it is not enabled: nothing starts the node at boot").Mend("systemctl enable %s", quoted(name))
	}
	return Found(OK, "unit", "as shipped")
}

// dropIns returns the text of all files that change a unit, in the order in which they count.
func (m Machine) dropIns(names ...string) (text string) {
	byName := make(map[string]string)
	for _, folder := range slices.Backward(unitFolders) {
		for _, name := range slices.Backward(names) {
			files, _ := filepath.Glob(filepath.Join(m.Root, folder, name+".d", "*.conf"))
			for _, file := range files {
				byName[filepath.Base(file)] = m.read(strings.TrimPrefix(file, m.Root))
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		text += "\n" + byName[name]
	}
	return text
}

// unitSettings reads a unit, without what an administrator is expected to change: the folder and the
// flags of the program, further variables and dependencies.
func unitSettings(text string) map[string]string {
	all := make(map[string]string)
	for line := range strings.Lines(text) {
		key, value, ok := strings.Cut(line, "=")
		key, value = strings.TrimSpace(key), strings.TrimSpace(value)
		switch words := strings.Fields(value); {
		case !ok, strings.ContainsAny(key, "#;"), key == "Description", key == "Documentation":
		case key == "After", key == "Wants", key == "Environment":
			for _, word := range words {
				all[key+"="+word] = "set"
			}
		case strings.HasPrefix(key, "Exec") && len(words) > 1:
			all[key] = filepath.Base(words[0]) + " " + words[1]
		default:
			all[key] = value
		}
	}
	return all
}

func (m Machine) needrestart() Finding {
	switch {
	case !m.has("/usr/sbin/needrestart"):
		return Found(OK, "needrestart", "not installed")
	case m.has("/etc/needrestart/restart.d/selfware-node.service") && m.has("/etc/needrestart/conf.d/selfware.conf"):
		return Found(OK, "needrestart", "it does not restart the node")
	}
	return Found(Watch, "needrestart", "an update of one library would restart the node with all children").
		Mend("install the package, or the files in deploy/needrestart: make install")
}
