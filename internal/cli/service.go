//go:build linux && !clientonly

package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/node"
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

// nodeStartCommands returns the shell commands that start the node of a data dir: start for now only,
// and enable for each boot as well. They use the init system if it has a service for that node. root is
// the machine's root directory.
func nodeStartCommands(root, dir string) (start, enable string) {
	itself := formatRunCommand(dir)
	there := func(path string) bool {
		_, err := os.Stat(filepath.Join(root, path))
		return err == nil
	}
	more, ours := strings.CutPrefix(filepath.Clean(dir), defaultDataDir)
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

// rebindAdvice returns the commands that fix a node whose address this machine does not have. The text
// is appended to the error that asks for another --bind.
func rebindAdvice(dir string) string {
	s, err := node.Load(dir)
	if err != nil {
		return ""
	}
	ip := "ITS-ADDRESS"
	if own, _ := node.OwnAddresses(); len(own) > 0 {
		ip = own[0].String()
	}
	again := "init"
	if !s.Bootstrap && len(s.Seeds) > 0 {
		host, port, _ := net.SplitHostPort(s.Seeds[0])
		gossip, _ := strconv.Atoi(port)
		again = "join " + net.JoinHostPort(host, strconv.Itoa(gossip+1))
	}
	start, _ := nodeStartCommands("/", dir)
	return fmt.Sprintf(":\n  selfware-node %s --data %s --no-run --bind %s\n  %s", again, cmdline.Quote(dir), ip, start)
}

// restoreBinaryAdvice says how to put the previous binary back after a failed upgrade. It returns "" if
// binary has not replaced the file that the node is running. Only root can see which file that is, so
// other users get advice with a condition.
func restoreBinaryAdvice(dir, binary string) string {
	path, err := filepath.Abs(binary)
	if err == nil {
		path, err = filepath.EvalSymlinks(path)
	}
	if err != nil {
		return ""
	}
	exe := fmt.Sprintf("/proc/%d/exe", readKeeperPID(dir))
	restore := fmt.Sprintf("\n  install -m 755 %s %s", exe, cmdline.Quote(path))
	switch running, err := os.Readlink(exe); {
	case errors.Is(err, fs.ErrPermission):
		return "\nIf " + path + " has replaced the node's binary, the node will use it at its next start.\n" +
			"To restore the previous binary, install the previous version again, or run this as root:" + restore
	case running == path+deletedSuffix:
		return "\n" + path + " has replaced the node's binary, so the node will use it at its next start. To restore the previous binary:" + restore
	}
	return ""
}
