package importer

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/tree"
)

func TestTmpfsStartsEmptyWithItsOwnerAndMode(t *testing.T) {
	long := func(mode string) string { return "volumes: [{type: tmpfs, target: /t, tmpfs: {mode: " + mode + "}}]" }
	dir := writeFlatProject(t)
	for keys, want := range map[string]tree.EmptyFolder{
		"tmpfs: /t/":                           {},
		"volumes: [{type: tmpfs, target: /t}]": {},
		"tmpfs: '/t:uid=70,gid=0,mode=0700'":   {UID: new(70), GID: new(0), Mode: new(0o700)},
		"tmpfs: ['/t:rw,exec,mode=1777', /u]":  {Mode: new(0o1777)},
		"tmpfs: ['/t:uid=1', '/t:uid=2']":      {UID: new(2)},
		"tmpfs: '/t:mode=0'":                   {Mode: new(0)},
		long("0"):                              {},
		long("0750"):                           {Mode: new(0o750)},
		long("0o1770"):                         {Mode: new(0o1770)},
		long("448"):                            {Mode: new(0o700)},
		long("511"):                            {Mode: new(0o777)},
		long("1023"):                           {Mode: new(0o1777)},
		long("1777"):                           {Mode: new(0o1777)},
		long("755"):                            {Mode: new(0o755)},

		"tmpfs: /t, x-selfware: {scratch: [/u, {empty: /t, uid: 5, mode: 0770}]}": {UID: new(5), Mode: new(0o770)},
	} {
		p, text := convertFlat(dir, imageCase{keys: keys}, compose.Flags{})
		if p == nil {
			t.Fatal(text)
		}
		if got, isEmpty := p.Tree.Children[0].Program.Container.EmptyScratch["/t"]; !isEmpty || !reflect.DeepEqual(got, want) || len(p.Warnings) > 0 {
			t.Errorf("%s: got %s with the warnings %q", keys, text, p.Warnings)
		}
	}
}

func TestRunningServiceKeepsItsScratchFolder(t *testing.T) {
	const plain, owned = "tmpfs: /t", "tmpfs: '/t:uid=70'"
	const advice = "x-selfware: {scratch: [{empty: /t, uid: 70}]}"
	var running tree.Spec
	for _, step := range []struct {
		keys, empty, warning string
		restarts             bool
	}{
		{plain + ", x-selfware: {scratch: /t}", "", "", true},
		{owned, "", advice, false},
		{plain, "", "", false},
		{"tmpfs: [/t, /new]", "/new", "", true},
		{owned + ", " + advice, "/t", "", true},
		{owned, "/t", "", false},
		{plain + ", x-selfware: {scratch: /t}", "", "", true},
	} {
		p := convertWithRunning(t, imageCase{keys: step.keys}, running)
		empty, warnings := "", strings.Join(p.Warnings, "\n")
		for name := range p.Tree.Children[0].Program.Container.EmptyScratch {
			empty += name
		}
		hasWarning := strings.Contains(warnings, step.warning) && (warnings == "") == (step.warning == "")
		if empty != step.empty || !hasWarning || reflect.DeepEqual(p.Tree, running) == step.restarts {
			t.Errorf("%+v: got the warnings %q and\n%s", step, warnings, p.Text)
		}
		running = p.Tree
	}
}

func TestValuesWithAnotherEffectThanUnderDockerAreNamed(t *testing.T) {
	const bind = "volumes: [{type: bind, target: /data, bind: {create_host_path: false}, source: "
	dir := writeFlatProject(t)
	for _, c := range []struct{ keys, others, want, harmless string }{
		{"cap_add: [IPC_LOCK]", "", "IPC_LOCK has no effect", "cap_add: [IPC_LOCK], ulimits: {memlock: -1}"},
		{"cap_add: [cap_ipc_lock], ulimits: {nofile: 99}", "", "`ulimits: {memlock: -1}`", "cap_add: [IPC_LOCK], x-selfware: {ulimits: {memlock: 99}}"},
		{"cap_add: [SYS_NICE]", "", "rtprio", "cap_add: [SYS_NICE], ulimits: {nice: 30}"},
		{"cap_add: [SYS_RESOURCE]", "", "set them in `ulimits`", "cap_add: [SYS_RESOURCE], ulimits: {nofile: 99}"},
		{"cap_add: [MKNOD], ulimits: {nofile: 99}", "", "MKNOD has no effect", "cap_add: [SYS_PTRACE, NET_ADMIN], cap_drop: [KILL]"},
		{"tmpfs: '/t:size=1m,noexec,rw'", "", "no effect: size, noexec", "tmpfs: '/t:rw,exec'"},
		{"tmpfs: '/t:uid=70000'", "", "the uid of the tmpfs is not used", "tmpfs: '/t:uid=65535'"},
		{"volumes: [{type: tmpfs, target: /t, read_only: true}]", "", "no effect: ro", "tmpfs: '/dev/shm:size=1g'"},
		{"volumes: ['d:/d:rw,nocopy']", "", "what the image has", "volumes: ['d:/d:rw,z']"},
		{"volumes: ['./conf:/c:ro,rslave']", "", "no such setting", "volumes: ['./conf:/c:ro,rprivate']"},
		{bind + "./none}]", "", "the folder is missing", bind + "./empty}]"},
		{"user: ':70'", "", "Docker uses root", "user: '0:70'"},
		{"platform: linux/arm/v7", "", "its own architecture", "platform: linux/arm64/v8"},
		{"sysctls: [net.ipv4.ip_unprivileged_port_start=1024]", "", "any port", "sysctls: [net.ipv4.ip_unprivileged_port_start=0]"},
		{"post_start: [{command: x}], healthcheck: {test: ok}", "", "after the health check", "post_start: [{command: x}]"},
		{"deploy: {restart_policy: {delay: 9s}}", "b: {image: b}", "the same delay", "deploy: {restart_policy: {max_attempts: 2}}"},
		{"logging: {options: {max-size: 10m, max-file: 9}}", "", "32 MiB", "logging: {options: {max-size: 10m, max-file: 3}}"},
		{"extra_hosts: {h: [192.0.2.1, 192.0.2.2]}", "", "first address of h", "extra_hosts: [h=192.0.2.1, 'h:192.0.2.1', i=192.0.2.2]"},
		{"networks: {default: {aliases: [b]}}", "b: {image: b}", "b leads to b", "networks: {default: {aliases: [a, c]}}"},
		{"hostname: c", "b: {image: b, networks: {default: {aliases: [c]}}}", "c leads to a", "hostname: d"},
		{"ports: [80]", "", "no port of the machine is chosen", "ports: [80], x-selfware: {url: 'http://a.test'}"},
		{"secrets: [{source: key, mode: rw}]", "", "such as 0400", "secrets: [{source: key, mode: 0440}]"},
	} {
		p, text := convertFlat(dir, imageCase{keys: c.keys, others: c.others}, compose.Flags{})
		if p == nil {
			t.Fatal(text)
		}
		if len(p.Warnings) != 1 || !strings.Contains(p.Warnings[0], c.want) || strings.Contains(text, "memlock") {
			t.Errorf("%s: want one warning with %q, got %q for %s", c.keys, c.want, p.Warnings, text)
		}
		if p, text = convertFlat(dir, imageCase{keys: c.harmless, others: c.others}, compose.Flags{}); p == nil {
			t.Fatal(text)
		}
		if len(p.Warnings) > 0 {
			t.Errorf("%s: got the warnings %q", c.harmless, p.Warnings)
		}
	}
}

func TestVariableOfTheCallerWinsOverEnvFile(t *testing.T) {
	t.Setenv("A", "caller")
	_, text := convertFlat(writeFlatProject(t), imageCase{keys: "environment: [A], env_file: app.env"}, compose.Flags{})
	if !strings.Contains(text, "A: {encrypt: caller}") {
		t.Errorf("got %s", text)
	}
}

func TestWordsAfterTheScriptOfAHealthCheckAreItsArguments(t *testing.T) {
	words := imageCase{keys: `healthcheck: {test: [CMD-SHELL, "test $$(id -u) = $$1", sh, "0"]}`}
	got := convertWithRunning(t, words, tree.Spec{}).Tree.Children[0].Program.Readiness.Exec
	if !slices.Equal(got, []string{"/bin/sh", "-c", "test $$(id -u) = $1", "sh", "0"}) {
		t.Errorf("got %q", got)
	}
	joined := convertWithRunning(t, imageCase{keys: `healthcheck: {test: "test $$(id -u) = $$1 sh 0"}`}, tree.Spec{}).Tree
	if next := convertWithRunning(t, words, joined); !reflect.DeepEqual(next.Tree, joined) {
		t.Errorf("a service that runs with the joined words would restart:\n%s", next.Text)
	}
}
