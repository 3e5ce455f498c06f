package machines

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// scriptRoot is a folder that stands for the root of a machine. The programs in its folder bin replace the system's.
type scriptRoot struct {
	t   *testing.T
	dir string
}

func newScriptRoot(t *testing.T) scriptRoot {
	r := scriptRoot{t, t.TempDir()}
	for _, name := range []string{"apt-get", "dpkg", "getent", "sleep", "sync"} {
		r.addProgram(name, "")
	}
	r.addProgram("systemctl", `[ "$1" != show ] || echo 7`)
	writeFile(t, r.dir, "proc/7/exe", "previous")
	writeFile(t, r.dir, "var/lib/selfware/node.json", "{}")
	return r
}

func (r scriptRoot) addProgram(name, text string) string {
	return writeFile(r.t, r.dir, "bin/"+name, "#!/bin/sh\n"+text)
}

// runScript returns the output of a script, followed by its exit code.
func (r scriptRoot) runScript(name, input string, args ...string) string {
	script := strings.NewReplacer("/var/", "$PWD/var/", "/proc/", "$PWD/proc/").Replace(scriptText(name))
	cmd := exec.CommandContext(r.t.Context(), "sh", append([]string{"-c", script, "sh"}, args...)...)
	cmd.Dir, cmd.Stdin, cmd.Env = r.dir, strings.NewReader(input), []string{"PATH=" + r.dir + "/bin:" + os.Getenv("PATH")}
	output, _ := cmd.CombinedOutput()
	return fmt.Sprintf("%s(exit %d)", output, cmd.ProcessState.ExitCode())
}

func (r scriptRoot) readFile(name string) string {
	text, err := os.ReadFile(filepath.Join(r.dir, name))
	wantSuccess(r.t, err)
	return string(text)
}

func TestInstallScript(t *testing.T) {
	for _, c := range []struct{ kind, program, wantOutput, wantBinary string }{
		{"binary", "echo new", "(exit 0)", "echo new"},
		{"binary", "exit 1", "does not run on this machine", "previous"},
		{"binary", `echo "$1 $2 failed"; [ "$1" = version ]`, "upgrade --hold failed\n(exit 1)", "previous"},
		{"package", "echo new", "the reload failed\n(exit 1)", "previous"},
	} {
		r, upload := newScriptRoot(t), "#!/bin/sh\n"+c.program
		r.addProgram("apt-get", "echo new >bin/selfware-node; [ -e var/lib/selfware/hold-level ] && echo the reload failed")
		binary, digest := writeFile(t, r.dir, "bin/selfware-node", "previous"), fmt.Sprintf("%x", sha256.Sum256([]byte(upload)))
		wantText(t, r.runScript("upload", upload[:5], digest), "wrong checksum\n(exit 1)")
		wantText(t, r.runScript("upload", upload, digest), "(exit 0)")
		wantText(t, r.runScript("install", "", "5", digest, c.kind, binary, "644", "lib/unit", "%s $HOME"), c.wantOutput)
		wantText(t, r.readFile("bin/selfware-node"), c.wantBinary)
		if c.wantBinary != "previous" {
			wantText(t, r.readFile("lib/unit"), "%s $HOME")
		}
	}
}

func TestPackagesScriptWaitsForApt(t *testing.T) {
	r := newScriptRoot(t)
	writeFile(t, r.dir, "var/lib/dpkg/updates/0001", "")
	r.addProgram("dpkg", "echo dpkg >>calls")
	r.addProgram("apt-get", `echo "$1" >>calls; [ -e "$1" ] || { : >"$1"; echo E: Could not get lock; exit 100; }`)
	wantText(t, r.runScript("packages", "", "60", "runc"), "(exit 0)")
	wantText(t, r.readFile("calls"), "update\nupdate\ndpkg\ninstall\ninstall\n")
	r.addProgram("apt-get", "echo E: Could not get lock; exit 100")
	wantText(t, r.runScript("packages", "", "0", "runc"), "Could not get lock\n(exit 1)")
}

func TestRebootScriptRebootsOnce(t *testing.T) {
	r := newScriptRoot(t)
	writeFile(t, r.dir, "proc/sys/kernel/random/boot_id", "second\n")
	r.addProgram("systemctl", `echo "$1"`)
	wantText(t, r.runScript("reboot", "", "reboot", "first"), "second\n(exit 0)")
	wantText(t, r.runScript("reboot", "", "reboot", "second"), "second\nreboot\n(exit 0)")
}

func TestNodeScriptKeepsArgumentsAsText(t *testing.T) {
	r := newScriptRoot(t)
	binary := r.addProgram("selfware-node", `printf '[%s]' "$SELFWARE_TOKEN" "$@"`)
	wantText(t, r.runScript("node", "token\n", binary, "--", "-x $(echo); *"), "[token][--][-x $(echo); *](exit 0)")
}
