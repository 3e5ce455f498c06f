package doctor

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/deploy"
	"github.com/selfware/selfware/internal/base/cmdline"
)

// unitFolders lists the folders in which systemd looks for units, highest priority first.
var unitFolders = []string{"/etc/systemd/system", "/run/systemd/system", "/usr/local/lib/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system"}

// effectIfChanged says, for the most important settings of the shipped unit, what goes wrong without
// them.
var effectIfChanged = map[string]string{
	"Type":         "systemctl start returns before the node is ready",
	"ExecReload":   "a reload does not upgrade the node in place",
	"ExecStopPost": "a killed node with containers leaves forwarding on",
	"Restart":      "the node may stay down",
	"KillMode":     "children may lose their grace period, or outlive the node",
	"Delegate":     "no limits",
	"OOMPolicy":    "one child that runs out of memory stops the whole node",
}

// Unit returns the name of the shipped systemd unit that runs a node in the data dir. It returns "" if
// there is no such unit or no systemd.
func (m Machine) Unit() string {
	switch further, ours := strings.CutPrefix(filepath.Clean(m.Dir), "/var/lib/selfware"); {
	case !ours || !m.hasFile("/run/systemd/system"):
	case further == "":
		return "selfware-node.service"
	case further[0] == '-':
		return "selfware-node@" + further[1:] + ".service"
	}
	return ""
}

// checkSystemdService checks how systemd runs the node.
func (m Machine) checkSystemdService() []Finding {
	name, file := m.Unit(), "selfware-node.service"
	if name == "" {
		return nil
	} else if name != file {
		file = "selfware-node@.service"
	}
	return []Finding{m.checkUnitFile(name, file), m.checkNeedrestart()}
}

func (m Machine) checkUnitFile(name, file string) Finding {
	at := slices.IndexFunc(unitFolders, func(folder string) bool { return m.hasFile(folder + "/" + file) })
	if at < 0 {
		return Found(Watch, "unit", "there is no %s: nothing starts the node at boot", file).Mend("install the package, or: make install")
	}
	shipped, _ := deploy.Units.ReadFile(file) // both are embedded
	want, got := parseUnitSettings(string(shipped)), parseUnitSettings(m.readFile(unitFolders[at]+"/"+file)+m.readDropIns(name, file))
	var differ []string
	for _, key := range slices.Sorted(maps.Keys(want)) {
		switch {
		case got[key] == want[key]:
		case effectIfChanged[key] != "":
			differ = append(differ, key+" ("+effectIfChanged[key]+")")
		default:
			differ = append(differ, key)
		}
	}
	switch {
	case len(differ) > 0:
		return Found(Watch, "unit", "it differs from the shipped unit in %s", strings.Join(differ, ", ")).
			Mend("see systemctl cat %s; with the package installed, systemctl revert %[1]s drops all changes", cmdline.Quote(name))
	case m.InNode && !m.hasFile("/etc/systemd/system/multi-user.target.wants/"+name):
		return Found(Watch, "unit", "it is not enabled: nothing starts the node at boot").Mend("systemctl enable %s", cmdline.Quote(name))
	}
	return Found(OK, "unit", "as shipped")
}

// readDropIns returns the content of all drop-in files of the named units, in the order in which systemd
// applies them.
func (m Machine) readDropIns(names ...string) (text string) {
	byName := make(map[string]string)
	for _, folder := range slices.Backward(unitFolders) {
		for _, name := range slices.Backward(names) {
			files, _ := filepath.Glob(filepath.Join(m.Root, folder, name+".d", "*.conf"))
			for _, file := range files {
				byName[filepath.Base(file)] = m.readFile(strings.TrimPrefix(file, m.Root))
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		text += "\n" + byName[name]
	}
	return text
}

// parseUnitSettings returns the settings of a unit, for comparison with the shipped unit. It leaves out
// the folder and the flags of the program, which an administrator is expected to change. Each variable
// and dependency becomes its own key, so that additional ones are no difference.
func parseUnitSettings(text string) map[string]string {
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

func (m Machine) checkNeedrestart() Finding {
	switch {
	case !m.hasFile("/usr/sbin/needrestart"):
		return Found(OK, "needrestart", "not installed")
	case m.hasFile("/etc/needrestart/restart.d/selfware-node.service") && m.hasFile("/etc/needrestart/conf.d/selfware.conf"):
		return Found(OK, "needrestart", "it does not restart the node")
	}
	return Found(Watch, "needrestart", "an update of one library would restart the node with all children").
		Mend("install the package, or the files in deploy/needrestart: make install")
}
