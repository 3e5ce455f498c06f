package cgrouptest

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/oldspec"
	"github.com/selfware/selfware/internal/test/poll"
)

const (
	cgroups = "/sys/fs/cgroup"
	apiURL  = "http://127.0.0.1:7402/v1"
	nobody  = 65534
)

// node is a cluster of one node, in a cgroup of its own as a service manager makes it.
type node struct {
	*testing.T
	home, data string
	keeper     *exec.Cmd
}

// startNode starts one as a user who owns its cgroup. When it has stopped, that must be as it was.
func startNode(t *testing.T, cgroup string, uid int) *node {
	n := &node{T: t, home: filepath.Join(cgroups, cgroup), data: "/run/" + t.Name()}
	n.keeper = exec.Command("sh", "-ec", `mkdir $1 $2; chown -R $3 $1 $2; echo 0 >$1/cgroup.procs
		[ $3 = 0 ] || echo -500 >/proc/self/oom_score_adj
		exec setpriv --reuid $3 selfware-node init --profile lan --name n1 --data $2`, "sh", n.home, n.data, fmt.Sprint(uid))
	var log bytes.Buffer
	n.keeper.Stderr = &log
	n.must(n.keeper.Start())
	t.Cleanup(func() {
		n.keeper.Process.Signal(syscall.SIGTERM)
		err := n.keeper.Wait()
		if left := read(n.home, "cgroup.subtree_control"); err != nil || left != "" || os.Remove(n.home) != nil {
			t.Errorf("the node has ended with %v, and left controllers %q and %s", err, left, read(n.home, "cgroup.stat"))
		}
		if t.Failed() {
			t.Log(&log)
		}
	})
	n.until("it runs", func() bool { return len(status().Nodes) == 1 })
	return n
}

func (n *node) must(err error) {
	if n.Helper(); err != nil {
		n.Fatal(err)
	}
}

func (n *node) cli(args ...string) string {
	n.Helper()
	out, err := exec.Command("selfware-node", append([]string{"--data", n.data}, args...)...).CombinedOutput()
	if err != nil {
		n.Fatalf("%s: %v\n%s", args, err, out)
	}
	return string(out)
}

// apply applies the tree t with these children.
func (n *node) apply(children ...string) {
	n.Helper()
	request, err := http.NewRequest(http.MethodPut, apiURL+"/trees/t", strings.NewReader(oldspec.File("name: t\nchildren:\n- "+strings.Join(children, "\n- "))))
	n.must(err)
	request.Header.Set("Content-Type", "application/yaml")
	answer, err := (&lab.Node{Dir: n.data}).AdminClient().Do(request) // to start a command takes long here
	n.must(err)
	defer answer.Body.Close()
	if text, _ := io.ReadAll(answer.Body); answer.StatusCode >= 300 {
		n.Fatalf("%s", text)
	}
}

// status is empty while the node does not answer.
func status() (s apitype.Status) {
	_ = lab.Get(apiURL+"/status", &s)
	return s
}

func (n *node) until(what string, ok func() bool) {
	n.Helper()
	missing := poll.Try(func() string {
		if ok() {
			return ""
		}
		return what
	})
	if missing != "" {
		n.Fatalf("still not true: %s\n%s", what, n.cli("status"))
	}
}

// await waits until a child has a status, after at least so many restarts.
func (n *node) await(id, want string, restarts int) (child apitype.ChildStatus) {
	n.Helper()
	n.until(id+" is "+want, func() bool {
		for _, t := range status().Trees {
			for _, child = range t.Children {
				if child.Path == "t/"+id {
					return string(child.Status) == want && child.Restarts >= restarts
				}
			}
		}
		return false
	})
	return child
}

func (n *node) contains(text string, parts ...string) {
	n.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			n.Errorf("%q is not in:\n%s", part, text)
		}
	}
}

// has checks files of a folder, each given as "name=content".
func (n *node) has(folder string, files ...string) {
	n.Helper()
	for _, file := range files {
		if name, want, _ := strings.Cut(file, "="); read(folder, name) != want {
			n.Errorf("%s/%s is %q, not %q", folder, name, read(folder, name), want)
		}
	}
}

func read(folder, name string) string {
	text, _ := os.ReadFile(filepath.Join(folder, name))
	return strings.TrimSpace(string(text))
}

func procOf(pid any) string { return fmt.Sprint("/proc/", pid) }

func cgroupOf(pid any) string {
	return cgroups + strings.TrimPrefix(read(procOf(pid), "cgroup"), "0::")
}

// hideClone3 does to the processes that this test starts what Docker's profile of seccomp does.
func hideClone3(t *testing.T) {
	runtime.LockOSThread() // the thread ends with the test
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS},
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_CLONE3, Jf: 1},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ERRNO | uint32(unix.ENOSYS)},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	if _, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, 0, uintptr(unsafe.Pointer(&program))); errno != 0 {
		t.Fatal(errno)
	}
}
