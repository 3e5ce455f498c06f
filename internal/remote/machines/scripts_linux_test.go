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
	script := strings.NewReplacer("/var/", "$PWD/var/", "/proc/", "$PWD/proc/", "/etc/", "$PWD/etc/", " /run/", " $PWD/run/", " /boot", " $PWD/boot").Replace(scriptText(name))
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
	const printsLevel = `[ "$1" != version ] || exec echo '{"level": 7}'; `
	for _, c := range []struct{ kind, program, wantOutput, wantBinary string }{
		{"binary", printsLevel + "echo new", "(exit 0)", "echo new"},
		{"binary", "exit 1", "does not run on this machine", "previous"},
		{"binary", printsLevel + `echo "$1 $2 failed"; exit 1`, "upgrade --hold failed\n(exit 1)", "previous"},
		{"binary", "echo 0.1", "the binary is version 0.1; use version 0.8 or later\n(exit 1)", "previous"},
		{"package", printsLevel + "echo new", "the reload failed\n(exit 1)", "previous"},
		{"package", `[ "$2" ] && echo '{"level": 6}' || echo 0.7`, "the binary is version 0.7; use version 0.8 or later", "previous"},
	} {
		r, upload := newScriptRoot(t), "#!/bin/sh\n"+c.program
		r.addProgram("apt-get", "echo new >bin/selfware-node; [ -e var/lib/selfware/hold-level ] && echo the reload failed")
		r.addProgram("dpkg-deb", `cat "$2"`)
		r.addProgram("tar", "cat")
		binary, digest := writeFile(t, r.dir, "bin/selfware-node", "previous"), fmt.Sprintf("%x", sha256.Sum256([]byte(upload)))
		wantText(t, r.runScript("upload", upload[:5], digest), "wrong checksum\n(exit 1)")
		wantText(t, r.runScript("upload", upload, digest), "(exit 0)")
		wantText(t, r.runScript("install", "", "5", digest, c.kind, binary, "7", "0.8", "644", "lib/unit", "%s $HOME"), c.wantOutput)
		wantText(t, r.readFile("bin/selfware-node"), c.wantBinary)
		if c.wantBinary != "previous" {
			wantText(t, r.readFile("lib/unit"), "%s $HOME")
		} else if _, err := os.Stat(filepath.Join(r.dir, "var/lib/selfware/hold-level")); err == nil {
			t.Errorf("%q has left a hold", c.wantOutput)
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
	wantText(t, r.runScript("packages", "", "0", "runc"), "busy\nE: Could not get lock\n(exit 1)")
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

func TestPackagesScriptShowsWhyTheUpdateFailed(t *testing.T) {
	for _, update := range []string{"echo E: 404; exit 100", "echo W: 404; exit 0"} {
		r := newScriptRoot(t)
		r.addProgram("apt-get", `[ "$1" = install ] || { `+update+`; }; seq 30; echo Unable to locate; exit 100`)
		wantText(t, r.runScript("packages", "", "0", "runc"), "Unable to locate", "404\n(exit 1)")
	}
}

func TestInspectScriptKeepsDRBDForLaterKernels(t *testing.T) {
	for _, c := range []struct{ flavor, installed, want string }{
		{"generic", "image-virtual-hwe-24.04", "[linux-modules-extra-6.8.0-9-generic linux-modules-extra-6.8.0-10-generic linux-image-extra-virtual-hwe-24.04]"},
		{"aws", "image-aws modules-extra-6.8.0-9-aws", "[linux-modules-extra-6.8.0-10-aws linux-modules-extra-aws]6.8.0-10-aws"},
		{"aws", "image-aws modules-extra-6.8.0-9-aws modules-extra-6.8.0-10-aws", "[linux-modules-extra-aws]"},
		{"aws", "image-aws modules-extra-aws modules-extra-6.8.0-9-aws modules-extra-6.8.0-10-aws", "[]"},
		{"generic", "image-generic modules-extra-6.8.0-9-generic modules-extra-6.8.0-10-generic", "[]"},
		{"drbd9", "image-generic modules-extra-6.8.0-9-drbd9 modules-extra-6.8.0-10-drbd9", "[]6.8.0-10-drbd9"},
	} {
		r := newScriptRoot(t)
		for _, name := range []string{"ip", "ss", "ufw", "iptables"} {
			r.addProgram(name, "")
		}
		for _, name := range []string{"proc/meminfo", "run/systemd/system/unit", "boot/vmlinuz-6.8.0-9-" + c.flavor, "boot/vmlinuz-6.8.0-10-" + c.flavor} {
			writeFile(t, r.dir, name, "")
		}
		for name := range strings.FieldsSeq(c.installed) {
			writeFile(t, r.dir, "linux-"+name, "")
		}
		writeFile(t, r.dir, "etc/os-release", "NAME=Ubuntu ID=ubuntu")
		writeFile(t, r.dir, "var/lib/selfware/node.json", `{"id": "n1"}`)
		r.addProgram("uname", "echo 6.8.0-9-"+c.flavor)
		r.addProgram("modinfo", `test -e linux-modules-extra-${2:-$(uname)} && case $2 in *-10-drbd9) echo 9.3.0 ;; *) echo 8.4.11 ;; esac`)
		r.addProgram("dpkg-query", `ls $4 | sed 's/^/installed /'`)
		output := r.runScript("inspect", "")
		wantText(t, output, "(exit 0)")
		m, err := parseMachine(parseHosts("h1")[0], output)
		wantSuccess(t, err)
		if got := fmt.Sprint(m.facts["modules"], m.fact("loses-drbd")); got != c.want {
			t.Errorf("with %s: got %s, want %s", c.installed, got, c.want)
		}
	}
}

func TestReaddressScriptAlwaysStartsTheNode(t *testing.T) {
	r := newScriptRoot(t)
	r.addProgram("systemctl", `echo "$1" >>calls`)
	wantText(t, r.runScript("readdress", "", "5", r.addProgram("node", "echo disk full >&2; exit 1")), "disk full\n(exit 1)")
	wantText(t, r.readFile("calls"), "stop\nstart\n")
}

func TestProbeScriptNeedsTheRightAnswer(t *testing.T) {
	if exec.Command("perl", "-MIO::Socket::IP", "-e1").Run() != nil {
		t.Skip("Perl is not installed")
	}
	r := scriptRoot{t, t.TempDir()}
	wantSuccess(t, os.Symlink("/proc", r.dir+"/proc"))
	wantSuccess(t, os.MkdirAll(r.dir+"/var/run", 0o755))
	address := fmt.Sprintf("127.84.%d.%d", os.Getpid()>>8&255, os.Getpid()&255)
	connect := func(token string) string {
		return ">" + r.runScript("probe", "", "connect", "17400", "127.0.0.1", token, address)
	}
	wantText(t, connect("a"), "17401/tcp: Connection refused")
	wantText(t, r.runScript("probe", "", "listen", "17400", address, "a"), "(exit 0)")
	wantText(t, connect("a"), ">(exit 0)")
	wantText(t, connect("b"), "another program answers")
	wantText(t, r.runScript("probe", "", "stop"), "(exit 0)")
	wantText(t, connect("a"), "17401/tcp")
}
