package machinetest

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
)

// keptFolder is a folder in which the laptops and their machines outlive the tests. It is usually empty.
var keptFolder = os.Getenv("SELFWARE_KEEP_MACHINES")

// laptop is the user's computer. It has its own network, mounts and processes, among which are the machines. It reaches
// their public addresses, and nothing else. The scripts of testdata/laptop are in its PATH.
type laptop struct {
	shell
	home string
}

// openLaptop starts the laptop of a test, unless an earlier run has kept it.
func openLaptop(t *testing.T) *laptop {
	t.Helper()
	home := filepath.Join(keptFolder, t.Name())
	if keptFolder == "" {
		home = t.TempDir()
	}
	l := &laptop{home: home, t: t, name: "laptop", argv: []string{home + "/bin/shell", "-c"}}
	if _, err := l.try(nil, "true"); err == nil {
		return l
	}
	check(t, os.MkdirAll(home, 0o700))
	_, err := runOnHost("cp", "-rT", "internal/test/machinetest/testdata/laptop", home+"/bin")
	check(t, err)
	l.startNamespaces()
	l.writeFile("ssh_config", fmt.Sprintf("IdentityAgent none\nUserKnownHostsFile %s/known_hosts\n", home))
	return l
}

func (l *laptop) startNamespaces() {
	l.t.Helper()
	cmd := exec.Command("unshare", "--net", "--pid", "--mount-proc", "--kill-child", "bin/boot")
	output, err := cmd.StdoutPipe()
	check(l.t, err)
	cmd.Dir, cmd.Stderr, cmd.SysProcAttr = l.home, cmd.Stdout, &syscall.SysProcAttr{Setpgid: true}
	if keptFolder == "" {
		cmd.SysProcAttr.Pdeathsig = syscall.SIGKILL
	}
	check(l.t, cmd.Start())
	l.t.Cleanup(func() {
		if keptFolder == "" {
			_ = cmd.Process.Kill()
			_ = cmd.Wait() // it reports the kill
		}
	})
	if line, _ := bufio.NewReader(output).ReadString('\n'); line != "ready\n" {
		l.t.Fatalf("cannot create the laptop's namespaces: %s", line)
	}
	check(l.t, os.WriteFile(l.home+"/laptop.pid", fmt.Append(nil, cmd.Process.Pid), 0o600))
}

// installClient makes a binary the laptop's selfware-node.
func (l *laptop) installClient(binary string) {
	l.t.Helper()
	l.run(fmt.Sprintf("install %q bin/selfware-node", binary))
}

func (l *laptop) installClientFromDeb(deb string) {
	l.t.Helper()
	l.run(fmt.Sprintf("dpkg-deb --extract %q unpacked", deb))
	l.installClient("unpacked/usr/bin/selfware-node")
}
