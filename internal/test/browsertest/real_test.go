package browsertest

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp/kb"

	"github.com/selfware/selfware/internal/test/lab"
)

// served runs a command that serves pages until the test ends, and returns their address.
func served(t *testing.T, bin string, args ...string) string {
	cmd := exec.CommandContext(t.Context(), bin, append(args, "--listen", "127.0.0.1:0")...)
	cmd.Stderr = os.Stderr
	out, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	line, _ := bufio.NewReader(out).ReadString('\n')
	return regexp.MustCompile(`http://\S+`).FindString(line)
}

func write(t *testing.T, file, text string) {
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// TestRealNodes is a night with three node processes, and the morning after.
func TestRealNodes(t *testing.T) {
	if _, err := os.Stat("/var/lib/selfware"); err == nil {
		t.Skip("needs a machine without /var/lib/selfware: `dashboard` would prefer that node to the login of the test")
	}
	dir := t.TempDir()
	bin, conf, file := filepath.Join(dir, "selfware-node"), filepath.Join(dir, "pay.conf"), filepath.Join(dir, "pay.yaml")
	if err := lab.Install("../../..", bin); err != nil {
		t.Fatal(err)
	}
	t.Setenv("XDG_CONFIG_HOME", dir) // for the login
	c := lab.StartCluster(t, lab.Config{Bin: bin, Nodes: 3, Profile: "lan"})
	n1, n2, n3 := c.Nodes[0], c.Nodes[1], c.Nodes[2]
	invite := func(name, role string) string {
		return regexp.MustCompile(`swl1-\w+`).FindString(c.CLI("--data", n1.Dir, "access", "add", name, "--role", role))
	}
	c.CLI("login", invite("ann", "operate"))
	home := served(t, bin, "dashboard")
	ann := newTab(t, laptop).open(home)
	ann.shows("main", "There is no tree yet")

	write(t, file, fmt.Sprintf("name: pay\non_exhausted: stop\nrestart_policy: {max_restarts: 2, max_seconds: 600}\n"+
		"children: [{id: worker, on_exhausted: escalate, min_uptime: 3s, nodes: [n3], run: [sh, -c, 'cat %s && exec sleep 1000']}]", conf))
	c.CLI("--data", n1.Dir, "apply", file)
	ann.shows("h2", "pay has stopped")
	ann.shows("samp", "No such file")
	ann.picture("real-now")
	failedAt := time.Now()

	bob := newTab(t, phone).open(strings.Replace(n2.API(), "http", "https", 1) + "/ui/login")
	bob.inspect("real-login")
	bob.tabTo("Or paste")
	call(bob, input.InsertText, input.InsertTextParams{Text: invite("bob", "view")})
	bob.press(kb.Enter)
	bob.shows("main", "You need the role operate for actions")
	bob.await(`!document.body.textContent.includes('No such file')`)

	write(t, conf, "listening\n")
	ann.ask("Start pay")
	ann.tabTo("Reason")
	ann.press("the file is back")
	ann.confirm()
	ann.open(home+"c/pay/worker").shows(".log", "listening")
	ann.shows("#why", "dashboard: the file is back")
	ann.shows("#budgets", "limits: {memory:")
	ann.inspect("real-child")

	c.Kill(n1) // the one that ann's login asks first
	ann.shows("#top", "2 of 3 voters")
	c.Kill(n3)
	ann.shows("#top", "as of")
	ann.shows("#head", "Actions are off")
	// Only an account on the node's machine keeps its access without a leader.
	local := newTab(t, phone).open(n2.API() + "/ui/")
	local.shows("h2", "no quorum")
	local.shows("#top", "as of")
	local.await(`![...document.querySelectorAll('.resolved')].some(row => row.innerText.includes('is lost'))`)
	local.inspect("real-no-quorum")
	bob.open(strings.Replace(n2.API(), "http", "https", 1)+"/ui/").shows("h1", "cannot check your access")

	ann.open(served(t, bin, "replay", n1.Dir, "--serve", "--at", failedAt.Format(time.RFC3339Nano))).shows("h2", "pay has stopped")
	ann.inspect("real-replay")
	ann.open(served(t, bin, "simulate", file, "--serve", "--at", "1m") + "t/pay").ask("Stop")
	ann.confirm()
	ann.shows("h1", "pay is stopped")
}
