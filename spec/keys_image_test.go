package spec

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestListenOfAContainer(t *testing.T) {
	for keys, want := range map[string]tree.Port{
		"ports: {p: 8080}":                                               {Name: "p", At: 8080, Inside: 8080},
		"ports: {p: {at: 8080, listen: 8080}}":                           {Name: "p", At: 8080, Inside: 8080},
		"ports: {p: {at: 8080, listen: 80, publish: 80}}":                {Name: "p", At: 8080, Inside: 80, Publish: 80},
		"ports: {p: {at: 8080, listen: 80}}, network: host":              {Name: "p", At: 8080, Listen: 80},
		"ports: {p: 8080}, network: host":                                {Name: "p", At: 8080},
		"ports: {p: {at: 81, listen: 80}}, update: {order: start_first}": {Name: "p", At: 81, Inside: 80},
	} {
		s := parseAndRoundTrip(t, "{name: t, children: [{id: a, image: app, "+keys+"}]}")
		if got := s.Children[0].Program.Ports[0]; got != want {
			t.Errorf("%s: got %+v, want %+v", keys, got, want)
		}
	}
}

func TestDefaultsOfAContainer(t *testing.T) {
	for _, c := range []struct {
		keys, signal string
		moveAfter    int
	}{
		{"user: app", "", defaultMoveAfter},
		{"stop_signal: TERM", "SIGTERM", defaultMoveAfter},
		{"mounts: {/data: {host: /data}}", "", 0},
		{"volumes: {data: /data}", "", 0},
	} {
		child := parseAndRoundTrip(t, "{edition: 2, name: t, children: [{id: a, image: app, "+c.keys+"}]}").Children[0]
		if child.Program.StopSignal != c.signal || child.MoveAfter != c.moveAfter {
			t.Errorf("%+v: the signal is %q, and move_after is %d", c, child.Program.StopSignal, child.MoveAfter)
		}
	}
}

func TestKeysThatMakeAContainerBehaveAsInDocker(t *testing.T) {
	const secrets = "secrets: {a: t/a, b: {secret: t/b}, key: {secret: t/key, mode: 400, owner: 70}}"
	p := parseAndRoundTrip(t, "{name: t, children: [{id: a, image: app, init: true, stop_signal_to: first, capabilities: [kill], capabilities_for: root, "+secrets+"}]}").Children[0].Program
	c := p.Container
	if !c.Init || !c.SignalsFirst || !c.CapabilitiesForRoot || len(p.Secrets) != 3 || len(c.SecretAccess) != 1 || c.SecretAccess["key"] != (tree.FileAccess{Owner: "70", Mode: 0o400}) {
		t.Errorf("got %v and %+v", p.Secrets, c)
	}
	for keys, want := range map[string]string{
		"run: a, " + secrets:                               "secrets.key: owner, group and mode are for containers",
		"run: a, capabilities_for: root":                   `"capabilities_for" is for containers`,
		"run: a, init: true":                               `"init" is for containers`,
		"image: a, init: true, stop_signal_to: all":        "with init, the stop signal goes only to the first process",
		"image: a, secrets: {k: {secret: t/k, mode: 0}}":   "lets someone read the file",
		"image: a, secrets: {k: {secret: u/k, mode: 400}}": "is a secret of tree u",
	} {
		if _, err := Parse("", []byte("{name: t, children: [{id: a, "+keys+"}]}")); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", keys, err, want)
		}
	}
}

func TestContainerLimits(t *testing.T) {
	items := func(count int, format string) string {
		var all []string
		for i := range count {
			all = append(all, fmt.Sprintf(format, i))
		}
		return strings.Join(all, ", ")
	}
	for _, c := range []struct {
		limit int
		keys  func(int) string
	}{
		{64, func(n int) string { return "image: a, mounts: {" + items(n, "/m%d: ./a") + "}" }},
		{64, func(n int) string { return "image: a, scratch: [" + items(n, "/s%d") + "]" }},
		{64, func(n int) string { return "image: a, volumes: {" + items(n, "v%d: /v%[1]d") + "}" }},
		{256, func(n int) string { return "image: a, hosts: {" + items(n, "h%d: 192.0.2.1") + "}" }},
		{1024, func(n int) string { return "image: " + strings.Repeat("a", n) }},
		{1024, func(n int) string { return "image: a, scratch: /" + strings.Repeat("a", n-1) }},
	} {
		parseAndRoundTrip(t, treeWithChildren(1, c.keys(c.limit)))
		if _, err := Parse("t.yaml", []byte(treeWithChildren(1, c.keys(c.limit+1)))); !strings.Contains(fmt.Sprint(err), fmt.Sprint(" ", c.limit)) {
			t.Errorf("%.40s: got %v, want an error that names the limit %d", c.keys(1), err, c.limit)
		}
	}
}

func TestDiffOfAPoolHasNoSecretOfAMount(t *testing.T) {
	before := parseAndRoundTrip(t, "{name: t, children: [{id: a, image: a}]}")
	after := parseAndRoundTrip(t, `{name: t, children: [{id: a, pool: {template: {image: a, mounts: {/a: {url: "https://me:secret@example.com/a", sha256: `+exampleChecksum+`}}}}}]}`)
	if got := fmt.Sprint(Diff(&before, &after)); !strings.Contains(got, "example.com/a") || strings.Contains(got, "secret") {
		t.Errorf("got %s", got)
	}
}

func TestStopSignalToWithoutImage(t *testing.T) {
	children := parseAndRoundTrip(t, `{name: t, children: [{id: a, run: a, stop_signal_to: first}, {id: b, run: b},
  {id: c, image: c, stop_signal_to: first}]}`).Children
	for i, want := range []bool{true, false, false} { // a container must not need a higher level than before
		if got := children[i].Program.SignalsFirst; got != want {
			t.Errorf("%s: got %v", children[i].ID, got)
		}
	}
	if _, err := Parse("", []byte("{name: t, children: [{id: a, func: f, stop_signal_to: first}]}")); err == nil {
		t.Error("a function may have the key")
	}
}
