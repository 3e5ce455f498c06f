package daemontest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// binaryVar names the selfware-node for the tests inside the namespaces.
const binaryVar = "SELFWARE_DAEMONS_BINARY"

func TestMain(m *testing.M) {
	switch {
	case !need.IsLab():
		fmt.Println("needs make test-daemons, make test-ports, make test-backups or make test-app")
	case os.Getenv(binaryVar) != "" && os.Getpid() == 1:
		m.Run()
	default:
		if err := runInNamespaces(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}
}

// runInNamespaces runs the tests again, with /run as it is after a boot.
func runInNamespaces() error {
	dir, err := os.MkdirTemp("", "selfware-daemons-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	binary := filepath.Join(dir, "selfware-node")
	if err := lab.Install(lab.Root(), binary); err != nil {
		return err
	}
	if out, err := exec.Command("go", "build", "-C", lab.Root(), "-o", dir, "./examples/shopd").CombinedOutput(); err != nil {
		return fmt.Errorf("cannot build shopd: %w\n%s", err, out)
	}
	const boot = `ip link set lo up; for d in /run /srv; do mount -t tmpfs -o mode=755 tmpfs $d; done; mount -t tmpfs tmpfs /dev/shm
		systemd-tmpfiles --create --prefix=/run; exec "$@"`
	cmd := exec.Command("unshare", append([]string{"--net", "--ipc", "--pid", "--mount-proc", "--kill-child", "sh", "-ec", boot, "sh"}, os.Args...)...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), binaryVar+"="+binary), os.Stdout, os.Stderr
	if cgroup, err := createCgroup(); err == nil { // nodes also run without cgroups
		defer leftover.RemoveCgroup(cgroup.Name())
		defer cgroup.Close()
		cmd.SysProcAttr = &syscall.SysProcAttr{UseCgroupFD: true, CgroupFD: int(cgroup.Fd())}
	}
	return cmd.Run()
}

// createCgroup creates and opens a cgroup for the tests. Nodes that share a cgroup but not a pid namespace would remove
// each other's empty cgroups as stale.
func createCgroup() (*os.File, error) {
	mount, err := exec.Command("findmnt", "--first-only", "--noheadings", "--types", "cgroup2", "--output", "TARGET").Output()
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(strings.TrimSpace(string(mount)), "daemontest-")
	if err != nil {
		return nil, err
	}
	if err := os.Chmod(dir, 0o755); err != nil {
		return nil, err
	}
	return os.Open(dir)
}

// machine is a node with one imported tree.
type machine struct {
	*lab.Cluster
	path   string // of the daemon
	before string // the processes before its start
}

func newMachine(t *testing.T) *machine {
	return &machine{Cluster: lab.StartCluster(t, lab.Config{Bin: os.Getenv(binaryVar), Nodes: 1, Profile: "lan"})}
}

// try runs a script, in which sw is the command for the node and get fetches a URL.
func (m *machine) try(script string) (string, error) {
	prelude := fmt.Sprintf(`cd /srv; sw() { %q --data %q "$@"; }; get() { curl -fsS --noproxy '*' -m 20 "$@"; }; `, m.Bin, m.Nodes[0].Dir)
	out, err := exec.Command("sh", "-ec", prelude+script).CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

func (m *machine) sh(script string) string {
	m.T.Helper()
	out, err := m.try(script)
	if err != nil {
		m.T.Fatalf("%s: %v\n%s", script, err, out)
	}
	return out
}

// expect waits until a script prints a text.
func (m *machine) expect(script, want string) {
	m.T.Helper()
	m.Wait(script, func(apitype.Status) string {
		if out, err := m.try(script); err != nil || !strings.Contains(out, want) {
			return fmt.Sprintf("want %q, got %v\n%s", want, err, out)
		}
		return ""
	})
}

// empty hides what is in folders; owner and mode stay.
func (m *machine) empty(dirs string) {
	m.sh(`for d in ` + dirs + `; do mount -t tmpfs -o "$(stat -c uid=%u,gid=%g,mode=%a $d)" tmpfs $d; done`)
}

// private replaces folders by copies.
func (m *machine) private(dirs string) {
	m.sh(`for d in ` + dirs + `; do to=$(mktemp -up /srv); cp -a $d $to; mount --bind $to $d; done`)
}

func (m *machine) write(path, text string) {
	m.T.Helper()
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		m.T.Fatal(err)
	}
}

// start imports a file, and waits until its child is up.
func (m *machine) start(file, child string) {
	m.T.Helper()
	m.path, m.before = "daemon/"+child, m.processes()
	m.T.Cleanup(func() {
		if m.T.Failed() {
			out, _ := m.try("cat tree.yaml; sw why " + m.path + "; sw logs " + m.path)
			m.T.Log(out)
		}
	})
	m.sh("sw import --name daemon " + file + " > tree.yaml; sw apply --wait --timeout 2m tree.yaml")
}

// stop checks that the daemon has neither crashed nor been killed, and that no process of it is left.
func (m *machine) stop() {
	m.T.Helper()
	m.sh("sw stop " + m.path)
	m.expect("sw why "+m.path, m.path+": stopped")
	story := m.sh("sw why " + m.path + "; sw events")
	for _, bad := range []string{"SIGKILL", "failed"} {
		if strings.Contains(story, bad) {
			m.T.Errorf("it has not run and stopped cleanly:\n%s", story)
		}
	}
	for line := range strings.Lines(m.processes()) {
		if !strings.Contains(line, "selfware") && !strings.Contains(m.before, line) {
			m.T.Errorf("a process is left: %s", line)
		}
	}
}

// processes lists those that live, but for the one that asks.
func (m *machine) processes() string {
	return m.sh(`ps -N -p $$ --ppid $$ -o pid=,args= | sed '/<defunct>/d; s/^ *//'`) + "\n"
}

func (m *machine) startAgain() { m.sh("sw start " + m.path) }
func (m *machine) reload()     { m.sh("sw reload " + m.path) }

func (m *machine) expectLog(text string) {
	m.T.Helper()
	m.expect("sw logs -n 1000 "+m.path, text)
}
