package importer

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/tree"
)

func TestTmpfsIsInMemoryWithItsOptions(t *testing.T) {
	long := func(mode string) string { return "volumes: [{type: tmpfs, target: /t, tmpfs: {mode: " + mode + "}}]" }
	dir := writeFlatProject(t)
	for keys, want := range map[string]tree.EmptyFolder{
		"tmpfs: /t/":                           {},
		"volumes: [{type: tmpfs, target: /t}]": {},
		"tmpfs: '/t:uid=70,gid=0,mode=0700'":   {UID: new(70), GID: new(0), Mode: new(0o700)},
		"tmpfs: ['/t:rw,exec,mode=1777', /u]":  {Mode: new(0o1777), Exec: true},
		"tmpfs: ['/t:uid=1', '/t:uid=2']":      {UID: new(2)},
		"tmpfs: '/t:mode=0'":                   {Mode: new(0)},
		long("0"):                              {},
		long("0750"):                           {Mode: new(0o750)},
		long("0o1770"):                         {Mode: new(0o1770)},
		long("448"):                            {Mode: new(0o700)},
		long("511"):                            {Mode: new(0o777)},
		long("1023"):                           {Mode: new(0o1777)},
		long("1777"):                           {Mode: new(0o1777)},
		long("'555'"):                          {Mode: new(0o555)},
		long("0, size: 1m"):                    {Size: 1 << 20},
		"tmpfs: '/t:size=64k,ro,noexec'":       {Size: 64 << 10, ReadOnly: true},
		long("755"):                            {Mode: new(0o755)},

		"tmpfs: /t, x-selfware: {scratch: [/u, {empty: /t, uid: 5, mode: 0770, in_memory: True}]}": {UID: new(5), Mode: new(0o770)},
	} {
		p, text := convertFlat(dir, imageCase{keys: keys}, compose.Flags{})
		if p == nil {
			t.Fatal(text)
		}
		want.InMemory = true
		if got, isEmpty := p.Tree.Children[0].Program.Container.EmptyScratch["/t"]; !isEmpty || !reflect.DeepEqual(got, want) || len(p.Warnings) > 0 {
			t.Errorf("%s: got %s with the warnings %q", keys, text, p.Warnings)
		}
	}
}

func TestTmpfsOfARunningServiceMovesIntoMemoryAtLevel9(t *testing.T) {
	const plain, owned = "tmpfs: /t", "tmpfs: '/t:uid=70'"
	var running tree.Spec
	for _, step := range []struct {
		keys               string
		level              int
		warning            string
		inMemory, restarts bool
	}{
		{plain + ", x-selfware: {scratch: /t}", 8, "", false, true},
		{owned, 8, "stays on the node's disk", false, false},
		{plain + ", x-selfware: {scratch: [{empty: /t, uid: 70}]}", 8, "", false, true},
		{owned, 8, "stays on the node's disk", false, false},
		{owned, 9, "into memory, so the service restarts", true, true},
		{owned, 9, "", true, false},
		{plain + ", x-selfware: {scratch: /t}", 9, "", false, true},
	} {
		p := convertAtLevel(t, imageCase{keys: step.keys}, running, step.level)
		inMemory, warnings := p.Tree.Children[0].Program.Container.EmptyScratch["/t"].InMemory, strings.Join(p.Warnings, "\n")
		hasWarning := strings.Contains(warnings, step.warning) && (warnings == "") == (step.warning == "")
		if inMemory != step.inMemory || !hasWarning || reflect.DeepEqual(p.Tree, running) == step.restarts {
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
		{"tmpfs: '/t:size=50%'", "", "the option size cannot be used", "tmpfs: '/t:rw,exec,nosuid'"},
		{"tmpfs: '/t:uid=70000'", "", "the option uid cannot be used", "tmpfs: '/t:uid=65535'"},
		{"tmpfs: '/t:huge=always'", "", "the option huge", "tmpfs: '/dev/shm:size=1g'"},
		{"tmpfs: '/dev/shm:exec'", "", "every container has the same /dev/shm", "tmpfs: '/dev/shm:rw,nosuid,noexec,mode=1777'"},
		{"volumes: ['./conf:/c:ro,rslave']", "", "no such setting", "volumes: ['./conf:/c:ro,rprivate']"},
		{bind + "./none}]", "", "the folder is missing", bind + "./empty}]"},
		{"user: ':70'", "", "Docker uses root", "user: '0:70'"},
		{"platform: linux/arm/v7", "", "its own architecture", "platform: linux/arm64/v8"},
		{"sysctls: [net.ipv4.ip_unprivileged_port_start=1024]", "", "no such setting", "sysctls: [net.ipv4.ip_unprivileged_port_start=0]"},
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
		switch isError := matchesRegexp(`^(tmpfs|volumes|user|sysctls|secrets):`, c.keys); {
		case isError || p == nil:
			if !isError || p != nil || !strings.Contains(text, c.want) {
				t.Errorf("%s: want %q, as an error: %v, got %s", c.keys, c.want, isError, text)
			}
		case len(p.Warnings) != 1 || !strings.Contains(p.Warnings[0], c.want) || strings.Contains(text, "memlock"):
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

func TestKeysWithCounterpartsAreHonoured(t *testing.T) {
	dir := writeFlatProject(t)
	for _, c := range []imageCase{
		{"umask: '0077', read_only: true", "", `umask: "077"`, "read_only: false"},
		{"ports: ['81:80'], deploy: {placement: {constraints: [node.hostname == n2, node.platform.os == linux]}}", "", "move_after: never nodes: [n2]", "replicas"},
		{"image: app, pre_start: [{command: [migrate], image: app}]", "", "{run: [migrate], with_entrypoint: true}", "after_start"},
		{"pre_start: [{entrypoint: [sh, -c], command: [migrate]}]", "", "{run: [sh, -c, migrate]}", "with_entrypoint"},
		{"post_start: [{command: [warm]}]", "", "{run: [warm]}", "with_entrypoint"},
		{"healthcheck: {test: ok, interval: 0s, timeout: 0, retries: 0, start_interval: 0m0s}", "", "interval: 30s", "threshold"},
		{"environment: [B, SHOP_NONE], env_file: app.env", "", "env_unset: [B, SHOP_NONE]", "$(id)"},
		{"volumes: ['d:/d:nocopy']", "", "{path: /d, no_copy: true}", "volume_names"},
	} {
		if p, text := convertFlat(dir, c, compose.Flags{}); p == nil || !strings.Contains(text, c.want) || strings.Contains(text, c.unwanted) {
			t.Errorf("%s: want %q without %q, got %s", c.keys, c.want, c.unwanted, text)
		}
	}
}

func TestUnchangedServiceOfAnEarlierVersionDoesNotRestart(t *testing.T) {
	for keys, earlier := range map[string]string{
		"pre_start: [{command: [migrate, '$$(a)']}]": "pre_start: [{command: [migrate, '$$(a)'], entrypoint: []}]",
		"environment: [SHOP_NONE]":                   "labels: []",
		"volumes: ['d:/d:nocopy']":                   "volumes: ['d:/d']",
	} {
		running := convertWithRunning(t, imageCase{keys: earlier}, tree.Spec{}).Tree
		if next := convertWithRunning(t, imageCase{keys: keys}, running); !reflect.DeepEqual(next.Tree, running) {
			t.Errorf("%s: the service would restart:\n%s", keys, next.Text)
		}
	}
}

func TestNamesOfVolumesAreRecorded(t *testing.T) {
	file, running := writeKeyProject(t), tree.Spec{}
	for _, step := range []struct {
		mounts, definition, want string
		level                    int
	}{
		{"['d:/d']", "{}", "", 9},
		{"['d:/d']", "{name: test}", "", 8},
		{"['d:/d']", "{name: test}", "test", 9},
		{"[]", "{name: live}", "test", 9},
		{"['d:/d']", "{external: true}", "d", 9},
		{"['d:/d']", "{}", "shop_d", 9},
	} {
		text := "name: shop\nservices: {a: {image: a, volumes: " + step.mounts + "}}\nvolumes: {d: " + step.definition + "}"
		p, err := ConvertProject(file, []byte(text), composedeploy.Options{
			FetchRunning: func(string) (tree.Spec, error) { return running, nil },
			FetchLevel:   func() (int, error) { return step.level, nil },
		})
		must(t, err)
		running = p.Tree
		if running.VolumeNames["d"] != step.want {
			t.Errorf("%+v: got %v", step, running.VolumeNames)
		}
	}
}

func TestJobsAreConvertedAndMergedLikeServices(t *testing.T) {
	const project = `name: shop
services: {db: {image: db}}
jobs:
  base: {image: tool, triggers: {manual: true}, environment: [A=1], depends_on: [db]}
  mail: {extends: base, triggers: {schedule: [{cron: "0 3 * * *", timezone: Europe/Paris}]}}
---
`
	file := writeKeyProject(t)
	for override, want := range map[string]string{
		"jobs: {mail: {environment: [A=2]}}":                        "base manual 1, mail 0 3 * * * 2, ",
		"jobs: !reset null":                                         "",
		"jobs: !override {a: {image: a, triggers: {manual: true}}}": "a manual , ",
		"x-selfware: {ignore: [jobs]}":                              "",
		"services: {mail: {image: a}}":                              "error: cannot have the same name",
		"services: {db: {depends_on: [mail]}}":                      "error: nothing can wait for the job mail",
		"jobs: {mail: {triggers: {schedule: ['@daily']}}}":          "error: only one schedule",
		"jobs: {a: {image: a}}":                                     "error: would never run",
		"jobs: {a: {image: a, triggers: {schedule: [nightly]}}}":    "error: a: triggers",
	} {
		p, err := ConvertProject(file, []byte(project+override), composedeploy.Options{})
		if text, isError := strings.CutPrefix(want, "error: "); isError || err != nil {
			if !isError || err == nil || !strings.Contains(err.Error(), text) {
				t.Errorf("%s: want %q, got %v", override, want, err)
			}
			continue
		}
		got := ""
		for _, c := range p.Tree.Children {
			if c.Job != nil {
				got += c.ID + " " + cmp.Or(c.Job.Schedule, "manual") + " " + c.Program.Env["A"] + ", "
			}
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", override, got, want)
		}
	}
}
