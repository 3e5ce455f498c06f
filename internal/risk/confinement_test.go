package risk

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestChangesThatOnlyWarnedOrSaidNothing(t *testing.T) {
	const backup = "{id: db, run: db, volumes: [data], backup: {schedule: '@daily', env: {RESTIC_PASSWORD: x}, "
	const writer = "{id: a, run: a, volumes: {up: {shared: true}}"
	const site = "{id: a, run: a, ports: {http: {at: 8000, basic_auth: shop/users, url: "
	const restricted = "{id: a, image: a, ports: {http: {listen: 80, url: 'http://a.test', allow: [10.0.0.1]}"
	const onHost = "{id: a, image: a, mounts: {/d: {host: /srv/d}}"
	for _, c := range []struct {
		before, after string
		want          Code // "" for an everyday change
	}{
		{backup + "to: /r}}", backup + "to: /r, keep: 1m}}", HistoryShortened},
		{backup + "to: /r, keep: 30d}}", backup + "to: /r, keep: 7d}}", HistoryShortened},
		{backup + "to: /r, keep: 7d}}", backup + "to: /r, keep: 30d}}", ""},
		{backup + "to: /r, keep: 7d}}", backup + "to: /r}}", ""},
		{backup + "to: /r}}", backup + "to: /typo}}", BackupLost},
		{"{id: a, run: a, log: {keep: 10}}", "{id: a, run: a}", HistoryShortened},
		{"{id: a, run: a}", "{id: a, run: a, log: {max_size: 1MiB}}", HistoryShortened},
		{"{id: a, run: a}", "{id: a, run: a, log: {max_size: 4MiB, keep: 20}}", ""},
		{"{id: a, run: a, nodes: [n1], move_after: never}", "{id: a, run: a, nodes: [n1]}", PinLost},
		{"{id: a, run: a, nodes: [n1], move_after: never}", "{id: a, run: a, move_after: never}", ""},
		{onHost + ", nodes: [n1]}", onHost + "}", PinLost},
		{"{id: a, run: a, nodes: [n1]}", "{id: a, run: a}", ""},
		{"{id: a, run: a, user: www}", "{id: a, run: a}", UserLost},
		{"{id: a, image: a, user: '1000'}", "{id: a, image: a}", UserLost},
		{"{id: a, image: a}", "{id: a, run: a}", UserLost},
		{"{id: a, run: a, user: www}", "{id: a, run: a, user: app}", ""},
		{"{id: a, run: a, user: root}", "{id: a, run: a}", ""},
		{"{id: a, run: a, user: www}", "{id: a, image: a}", ""},
		{writer + ", user: www}", writer + ", user: app}", VolumeUser},
		{"{id: a, run: redis-server}", "{id: a, run: redis-server, ports: {db: {at: 6379, publish: 6379}}}", PortOpened},
		{"{id: a, image: 'postgres:17'}", "{id: a, image: 'postgres:17', network: host}", PortOpened},
		{"{id: a, run: nginx}", "{id: a, run: nginx, ports: {http: {at: 8080, publish: 8080}}}", ""},
		{site + "'https://a.test'}}}", site + "'http://a.test'}}}", URLOpened},
		{restricted + "}}", restricted + ", b: {listen: 80, at: 81, publish: 8555}}}", URLOpened},
		{restricted + "}}", restricted + ", b: {listen: 22, publish: 8555}}}", ""},
		{"{id: db, run: db, volumes: [data]}", backup + "to: /r, keep: 1m}}", HistoryShortened},
		{"{id: db, run: db, volumes: [data]}", backup + "to: /r, keep: 7d}}", ""},
		{"{id: db, image: 'a:1', volumes: {data: /data}}", "{id: new, image: 'a:2', volumes: {data: /dat}}", DataUnreachable},
		{"{id: db, image: 'a:1', volumes: {data: /data}}", "{id: new, image: 'a:2', volumes: {data: /data}}", ""},
		{"{id: a, run: a, user: www}", "{id: new, run: a}", UserLost},
		{"{id: a, run: a, move_after: never}", "{id: new, run: a}", PinLost},
		{"{id: a, run: a, user: www}", "{id: other, run: other}", ""},
		{"{id: a, run: a}", "{id: a, run: [a, $(PW)], env: {PW: {secret: shop/pw}}}", SecretExposed},
	} {
		risks := compareFiles(t, c.before, c.after).KeepHarmful()
		if len(risks) != min(1, len(c.want)) || c.want != "" && risks[0].Code != string(c.want) {
			t.Errorf("from %s to %s: got %v, want %q", c.before, c.after, risks, c.want)
		}
		if again := compareFiles(t, c.after, c.after); len(again) > 0 {
			t.Errorf("the second deploy of %s has %v", c.after, again)
		}
	}
}

func TestRisksOfDifferentTreesHaveDifferentIDs(t *testing.T) {
	risks := compareFiles(t, "{id: a, run: a, user: www}", "{id: a, run: a}")
	if shop, mill := risks.InTree("shop"), risks.InTree("mill"); shop.Has(mill[0]) || !slices.Equal(shop, risks.InTree("shop")) {
		t.Errorf("got %+v and %+v", shop, mill)
	}
}

func TestEveryCodeIsInTheManual(t *testing.T) {
	source, err := os.ReadFile("codes.go")
	page, pageErr := os.ReadFile("../../docs/reference/risks.md")
	if err != nil || pageErr != nil {
		t.Fatal(err, pageErr)
	}
	for _, m := range regexp.MustCompile(`Code = "(.*)"`).FindAllStringSubmatch(string(source), -1) {
		if !strings.Contains(string(page), "`"+m[1]+"`") {
			t.Errorf("risks.md lacks the code %s", m[1])
		}
	}
}
