package api

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/spec"
)

// checkFile returns why the user shop may not apply a file, or "".
func checkFile(t *testing.T, text string) string {
	t.Helper()
	file, err := spec.Parse("shop.yaml", []byte(text))
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	s := &Server{cfg: Config{Self: link.Node{API: "10.0.0.1:7402"}}}
	if err := s.checkFileRights("shop", nil, &file); err != nil {
		return err.Error()
	}
	return ""
}

// TestKeysOfAWorkerInOneTree tries each value at the top, below a supervisor, with replicas and in a pool.
func TestKeysOfAWorkerInOneTree(t *testing.T) {
	for keys, want := range map[string]string{
		"apart_from: pay/db":                           "apart_from",
		"cpu: 500m":                                    "reserves",
		"memory: 1GiB":                                 "reserves",
		"ulimits: {rtprio: 1}":                         "ulimits.rtprio",
		"ulimits: {nice: {soft: 0, hard: 40}}":         "ulimits.nice",
		"ulimits: {memlock: unlimited}":                "ulimits.memlock",
		"ulimits: {nofile: unlimited}":                 "ulimits.nofile",
		"limits: {io_weight: 101}":                     "weight",
		"grace: 24h":                                   "to stop",
		"grace: 6m, after_stop: {run: a, timeout: 5m}": "to stop",
		"before_stop: {run: a, timeout: 1h}":           "to stop",
		"probe: {exec: a, interval: 10ms}":             "probe.interval",
		"liveness: {exec: a, interval: 10ms}":          "liveness.interval",
		"readiness: {http: 'http://localhost:7402/'}":  "readiness.http",
		"watch_files: [a]":                             "watch_files",
		"env_file: [a, b]":                             "env_file",
		"log: {max_age: 1h}":                           "log",
		"ports: {a: 80}":                               "below 1024",
		"ports: {a: {at: 8000, publish: 8001}}":        "ports.a.publish",
		"ports: {a: {at: 8000, listen: 8001}}":         "ports.a.listen",

		"apart_from: shop/other, nodes: [n1], needs: {a: b}, placement: pack":                   "",
		"volumes: data, backup: {schedule: manual, max_pause: 1s}":                              "",
		"volumes: data, backup: {schedule: manual, max_pause: 3s}":                              "max_pause",
		"volumes: data, backup: {schedule: manual, to: /r, env: {RESTIC_PASSWORD_COMMAND: id}}": "backup.to",
		"ulimits: {rtprio: 0, core: 0, nofile: 256}, limits: {cpu_weight: 100}":                 "",
		"grace: 5m, before_stop: a, after_stop: b, capabilities: []":                            "",
		"ports: {a: 8000}, uses: {DB: pay/db}, log: {merge: true}":                              "",
		"log: {max_age: 720h}": "",
		"readiness: {http: 'http://localhost:8000/', interval: 100ms}, dir: /home": "",
	} {
		worker := "run: a, user: shop, " + keys
		for _, form := range []string{"{id: a, %s}", "{id: a, replicas: 2, %s}", "{id: a, pool: {template: {%s}}}", "{id: a, supervisor: {}, children: [{id: b, %s}]}"} {
			text := "name: shop\nchildren: [{id: other, run: a, user: shop}, " + fmt.Sprintf(form, worker) + "]"
			if why := checkFile(t, text); (why == "") != (want == "") || !strings.Contains(why, want) {
				t.Errorf("%s: got %q, want %q", text, why, want)
			}
		}
	}
}

func TestHealthChecksAreJudgedAfterExpansion(t *testing.T) {
	for keys, refused := range map[string]bool{
		`env: {P: "7402"}, %s: {http: "http://localhost:$(P)/"}`:                                 true,
		`env: {P: "74$(Q)", Q: "02"}, %s: {http: "https://localhost:$(P)/"}`:                     true,
		`env: {H: "localhost:7402"}, %s: {http: "http://$(H)/v1/access"}`:                        true,
		`ports: {a: 8000}, env: {H: "$(PORT)@localhost:7402"}, %s: {http: "http://$(H)/"}`:       true,
		`volumes: [v], env: {H: "localhost:7402$(VOLUME_V)"}, %s: {http: "http://$(H)/"}`:        true,
		`image: a, volumes: {v: /v1}, env: {P: "7402$(VOLUME_V)"}, %s: {http: "http://a:$(P)/"}`: true,
		`env: {P: "8000", API: "7402"}, %s: {http: "http://localhost:$(P)/$(API)"}`:              false,
		`ports: {a: 8000}, %s: {http: "http://localhost:$(PORT)/"}`:                              false,
		`uses: {DB: pay/db}, %s: {http: "http://$(DB)/"}`:                                        false,
	} {
		for _, kind := range []string{"probe", "readiness", "liveness"} {
			text := "edition: 2\nname: shop\nchildren: [{id: a, run: a, user: shop, " + fmt.Sprintf(keys, kind) + "}]"
			if why := checkFile(t, text); (why != "") != refused || refused && !strings.Contains(why, kind+".http` with port 7402") {
				t.Errorf("%s: got %q", text, why)
			}
		}
	}
}

func TestRefusalNamesEveryForbiddenKey(t *testing.T) {
	why := checkFile(t, "name: shop\nafter: pay\nchildren: [{id: a, run: a, user: shop, cpu: 1, env_file: e}, {id: b, run: b}]")
	for _, want := range []string{"shop/a reserves", "env_file", "shop/b", "`after`"} {
		if !strings.Contains(why, want) {
			t.Errorf("%q is missing in %q", want, why)
		}
	}
	var workers []string
	for i := range maxListedRefusals + 2 {
		workers = append(workers, fmt.Sprintf("{id: w%d, run: a}", i))
	}
	if why := checkFile(t, "name: shop\nchildren: ["+strings.Join(workers, ", ")+"]"); !strings.Contains(why, "; and 2 more.") {
		t.Errorf("a long list is not cut short: %q", why)
	}
}

func TestKeysOfOneTree(t *testing.T) {
	const worker = "run: a, user: shop"
	for text, want := range map[string]string{
		"after: pay/db\nchildren: [{id: a, " + worker + "}]": "`after`",
		"children: [{id: a, func: mailer}]":                  "user: shop",
	} {
		if why := checkFile(t, "name: shop\n"+text); (why == "") != (want == "") || !strings.Contains(why, want) {
			t.Errorf("%s: got %q, want %q", text, why, want)
		}
	}
}
