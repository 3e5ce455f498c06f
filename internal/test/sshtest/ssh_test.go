package sshtest

import (
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/process/pty"
	"github.com/selfware/selfware/internal/remote/logins"
	"github.com/selfware/selfware/internal/remote/ssh"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/poll"
)

func TestThroughSSH(t *testing.T) {
	startMachines(t)
	run := func(name string, test func(*testing.T)) {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			t.Setenv("XDG_CONFIG_HOME", t.TempDir())
			t.Setenv("XDG_CACHE_HOME", t.TempDir())
			t.Setenv("SELFWARE_CLUSTER", "lab")
			expect(t, 0, "in the cluster lab, with the role admin", "selfware-node login --cluster lab ssh://root@203.0.113.1 ssh://root@203.0.113.2")
			test(t)
		})
	}
	run("Commands", testCommands)
	run("Image", testImage)
	run("Dashboard", testDashboard)
	run("Destinations", testDestinations)
	run("Token", testToken)
	run("RevokedAdmin", testRevokedAdmin)
	run("NoLocalRights", testNoLocalRights)
	run("NamesStayText", testNamesStayText)
	run("Terminal", testTerminal)
	run("DeadMachine", testDeadMachine)
	run("HungNode", testHungNode)
}

// applyChild deploys a tree with the one child "app".
func applyChild(t *testing.T, tree, keys string) {
	t.Helper()
	check(t, os.WriteFile("tree.yaml", []byte("edition: 2\nname: "+tree+"\nchildren: [{id: app, "+keys+"}]\n"), 0o644))
	expect(t, 0, "", "selfware-node apply tree.yaml --wait")
}

func testCommands(t *testing.T) {
	expect(t, 1, "refused", "selfware-node status --api 203.0.113.1")
	expect(t, 255, "administratively prohibited", "ssh -W 10.0.0.1:7402 root@203.0.113.1")
	expect(t, 0, "", "mkdir files && head -c 8M /dev/urandom >files/big")
	// The login has no destination for n3.
	expect(t, 0, "n3", "tar -c -C files big | selfware-node volumes import shop/data --node n3")
	applyChild(t, "shop", `files: ./files, volumes: [data], ports: {echo: 7000}, run: [sh, -c, "echo started; exec busybox nc -ll -p $(PORT) -e cat"]`)
	expect(t, 0, "started", "selfware-node logs shop/app")
	expect(t, 0, "", "selfware-node exec shop/app -- cmp - big <files/big")
	expect(t, 7, "", "selfware-node exec shop/app -- sh -c 'exit 7'")
	expect(t, 0, "hello", "echo hello | selfware-node connect shop/app")
	follow := startInBackground(t, "selfware-node logs -f shop/app")
	poll.Until(t, "the followed log", func() bool { return strings.Contains(follow(), "started") })
	// sshd allows ten sessions on one connection.
	expect(t, 0, "", "seq 12 | xargs -P 12 -I N selfware-node exec shop/app -- sleep 3")
	expect(t, 0, "", "selfware-node volumes export shop/data | tar -xO | cmp - files/big")
	expect(t, 0, "shop", "selfware-node top --once")
	expect(t, 0, `"n3"`, "selfware-node doctor --json | cat") // its exit code depends on the machine
	expect(t, 0, "", "selfware-node bundle && selfware-node raft snapshot save state && selfware-node delete shop --yes")
}

func testImage(t *testing.T) {
	imagetest.NeedContainers(t)
	archive := imagetest.Tiny(t, imagetest.Options{}).Archive(t, "example.com/tiny:1")
	applyChild(t, "box", `image: "docker-archive:`+archive+`", run: [sleep, "1000"]`)
	expect(t, 0, "app:", "selfware-node exec box/app -- cat /etc/passwd")
	expect(t, 0, "", "selfware-node delete box --yes")
}

func testDashboard(t *testing.T) {
	output, address := startInBackground(t, "selfware-node dashboard"), regexp.MustCompile(`http://\S+`)
	poll.Until(t, "the dashboard", func() bool { return address.MatchString(output()) })
	res, err := http.Get(address.FindString(output()))
	check(t, err)
	defer res.Body.Close()
	if page, _ := io.ReadAll(res.Body); res.StatusCode != http.StatusOK || !strings.Contains(string(page), "n3") {
		t.Errorf("%s\n%s", res.Status, page)
	}
}

func testDestinations(t *testing.T) {
	for _, destination := range []string{"admin@203.0.113.2", "root@[2001:db8::3]:2222", "root@2001:db8::1", "admin@hidden", "root@203.0.113.1:23 ssh://root@203.0.113.3"} {
		expect(t, 0, "in the cluster lab", "selfware-node login ssh://"+destination)
		expect(t, 0, "n3", "selfware-node nodes")
	}
	expect(t, 0, "warning: cannot reach the cluster through bob@203.0.113.2", "selfware-node login root@203.0.113.1 bob@203.0.113.2")
	expect(t, 0, "Host key verification failed", "selfware-node login lab --via root@203.0.113.1 --via root@unknown")
	expect(t, 1, "", "selfware-node login lab --via root@203.0.113.1 --via ann@203.0.113.3 2>&1 | grep warning")
	expect(t, 1, "cannot become root", "selfware-node login ssh://ann@203.0.113.1")
	expect(t, 1, "Host key verification failed", "selfware-node login ssh://root@unknown")
	expect(t, 1, "Permission denied", "selfware-node login lab --via bob@203.0.113.1")
	expect(t, 0, "n3", "selfware-node nodes")
}

func testRevokedAdmin(t *testing.T) {
	login, err := logins.Load("lab")
	check(t, err)
	check(t, runOnMachine(t, 1, "selfware-node access remove "+login.Name))
	expect(t, 1, "ssh://root@203.0.113.2", "selfware-node nodes")
}

func testToken(t *testing.T) {
	token := regexp.MustCompile(`swl1-\w+`).FindString(expect(t, 0, "", "selfware-node access add ci --role view"))
	expect(t, 1, "add --via", "selfware-node login "+token)
	expect(t, 1, "restricted to another command", "selfware-node login ssh://root@restricted")
	expect(t, 0, "You are ci", "selfware-node login --via ann@203.0.113.3 "+token)
	expect(t, 0, "n3", "selfware-node nodes")
	expect(t, 0, "n3", "selfware-node login lab --via root@restricted && selfware-node nodes")
	expect(t, 1, "ci has the role view", "selfware-node drain n1")
	check(t, runOnMachine(t, 1, "selfware-node access remove ci"))
	expect(t, 1, "with --via root@restricted.", "selfware-node nodes")
}

func testNoLocalRights(t *testing.T) {
	expect(t, 0, "", "selfware-node access add ann --role admin --local && selfware-node access add near --role view --from 127.0.0.1")
	login, err := logins.Load("lab")
	check(t, err)
	for _, destination := range []string{"root@203.0.113.1", "root@restricted", "ann@203.0.113.3"} {
		host := mustParse(t, destination)
		encrypted := login.Config()
		encrypted.API, encrypted.Addresses, encrypted.Credential = destination, nil, ""
		plain := client.Config{API: "localhost", HTTP: &http.Client{Transport: &http.Transport{
			DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return host.Dial(ctx) },
		}}}
		for _, cfg := range []client.Config{encrypted, plain} {
			cl, err := client.New(cfg)
			check(t, err)
			if _, err := cl.Nodes(t.Context()); err == nil || !strings.Contains(err.Error(), "requires a login") {
				t.Errorf("%s without a credential: %v", destination, err)
			}
			cl.Close()
		}
	}
}

func testNamesStayText(t *testing.T) {
	names := []string{"-oProxyCommand=touch /run/lab/ran", "$(touch /run/lab/ran)", "n1';touch /run/lab/ran;'", "n1\\\ntouch /run/lab/ran"}
	for _, name := range names {
		t.Setenv("NAME", name)
		expect(t, 2, "as an SSH destination", `selfware-node login "ssh://$NAME"`)
		expect(t, 2, "as an SSH destination", `selfware-node login lab "--via=$NAME@hidden"`)
	}
	out, err := mustParse(t, "admin@hidden").Run(t.Context(), ssh.Command{Script: `printf %s "$@"; id -u`, Args: names, Root: true})
	if err != nil || out != strings.Join(names, "")+"0\n" {
		t.Errorf("got %q: %v", out, err)
	}
	expect(t, 1, "", "test -e /run/lab/ran")
}

// testTerminal checks that ssh can ask about a host key, and that Ctrl-C reaches a command without cutting its tunnel.
func testTerminal(t *testing.T) {
	applyChild(t, "idle", `run: [sleep, "1000"]`)
	converse(t, "selfware-node login ssh://root@unknown", "continue connecting", "yes\n", "role admin")
	mustParse(t, "root@unknown").Disconnect(t.Context())
	converse(t, `selfware-node exec --no-tty idle/app -- sh -c 'trap "echo caught; exit" INT; echo ready; for i in $(seq 60); do sleep 1; done'`,
		"ready", "\x03", "caught")
}

// converse runs a command on a terminal, types the answer after the prompt, and waits for the result.
func converse(t *testing.T, line, prompt, answer, result string) {
	person, program, err := pty.Open(200, 50)
	check(t, err)
	defer person.Close()
	ctx, cancel := context.WithTimeout(t.Context(), poll.Deadline)
	cmd := exec.CommandContext(ctx, "sh", "-c", "exec "+line)
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = program, program, program, &syscall.SysProcAttr{Setsid: true, Setctty: true}
	defer func() { cancel(); cmd.Wait() }()
	check(t, cmd.Start())
	program.Close()
	screen, buffer := "", make([]byte, 4096)
	waitFor := func(text string) {
		for !strings.Contains(screen, text) {
			n, err := person.Read(buffer)
			if err != nil {
				t.Fatalf("%s did not print %q: %v\n%s", line, text, err, screen)
			}
			screen += string(buffer[:n])
		}
	}
	waitFor(prompt)
	person.WriteString(answer)
	waitFor(result)
}

// expectFirstMachineIsSkipped checks that a command gets past the first machine, and that the next command begins with the second.
func expectFirstMachineIsSkipped(t *testing.T) {
	check(t, os.WriteFile("ssh", []byte("#!/bin/sh\necho \"$*\" >>calls\nPATH=${PATH#*:} exec ssh \"$@\"\n"), 0o755))
	expect(t, 0, "", "rm -f $XDG_CONFIG_HOME/selfware/*.last")
	for _, first := range []string{"203.0.113.1", "203.0.113.2"} {
		expect(t, 0, "n3", "rm -f calls; PATH=$PWD:$PATH selfware-node nodes")
		expect(t, 0, first, "grep -m 1 203.0.113 calls")
	}
}

func testDeadMachine(t *testing.T) {
	// With a fixed neighbor entry, packets are lost without any error.
	expect(t, 0, "", "ip neigh replace 203.0.113.1 dev public lladdr 02:00:00:00:00:99")
	defer expect(t, 0, "", "ip neigh delete 203.0.113.1 dev public")
	expectFirstMachineIsSkipped(t) // on the shared connection of the login
	expectFirstMachineIsSkipped(t) // on a new connection
}

func testHungNode(t *testing.T) {
	const node = `$(cat /run/selfware/pid) $(cat /proc/$(cat /run/selfware/pid)/task/*/children)` // a running keeper would replace the agent
	expect(t, 0, "n2", "selfware-node raft transfer n2 2>&1 | cat")                               // n2 may lead already
	check(t, runOnMachine(t, 1, "kill -STOP "+node))
	defer runOnMachine(t, 1, "kill -CONT "+node)
	expectFirstMachineIsSkipped(t)
}
