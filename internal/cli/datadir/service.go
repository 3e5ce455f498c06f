//go:build linux && !clientonly

package datadir

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/selfware/selfware/internal/base/cmdline"
)

// initSystem describes an init system for which deploy/ has a service file. The node in
// /var/lib/selfware has the service selfware-node. An additional node in /var/lib/selfware-NAME has the
// service selfware-node + separator + NAME.
type initSystem struct {
	markerPath        string // a path that exists if the machine was booted with this init system
	folders           []string
	separator, suffix string // parts of the service file's name
	template          bool   // one file serves all additional nodes
	start, enable     string // commands, in which $ stands for the service's name
}

var initSystems = []initSystem{
	{
		markerPath: "/run/systemd/system", separator: "@", suffix: ".service", template: true,
		folders: []string{"/etc/systemd/system", "/usr/local/lib/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system"},
		start:   "systemctl start $", enable: "systemctl enable --now $",
	},
	{
		markerPath: "/run/openrc", separator: ".", folders: []string{"/etc/init.d"},
		start: "rc-service $ start", enable: "rc-update add $ && rc-service $ start",
	},
	{
		markerPath: "/etc/service", separator: "-", folders: []string{"/etc/sv"},
		start: "sv start $", enable: "ln -s /etc/sv/$ /etc/service/",
	},
}

// formatRunCommand returns the command that runs the node of a data dir without an init system.
func formatRunCommand(dir string) string { return "selfware-node run --data " + cmdline.Quote(dir) }

// StartCommands returns the shell commands that start the node of a data dir: start for now only,
// and enable for each boot as well. They use the init system if it has a service for that node. root is
// the machine's root directory.
func StartCommands(root, dir string) (start, enable string) {
	itself := formatRunCommand(dir)
	there := func(path string) bool {
		_, err := os.Stat(filepath.Join(root, path))
		return err == nil
	}
	more, ours := strings.CutPrefix(filepath.Clean(dir), Default)
	if !ours || more != "" && (more[0] != '-' || cmdline.Quote(more) != more || strings.Contains(more, "/")) {
		return itself, itself
	}
	for _, s := range initSystems {
		name, file := "selfware-node", "selfware-node"
		if more != "" {
			name += s.separator + more[1:]
			file = name
			if s.template {
				file = "selfware-node" + s.separator
			}
		}
		for _, folder := range s.folders {
			if there(s.markerPath) && there(filepath.Join(folder, file+s.suffix)) {
				return strings.ReplaceAll(s.start, "$", name), strings.ReplaceAll(s.enable, "$", name)
			}
		}
	}
	return itself, itself
}
