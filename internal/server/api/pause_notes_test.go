package api

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/wire/applynote"
	"github.com/selfware/selfware/tree"
)

func TestPauseNotes(t *testing.T) {
	const site = "ports: {http: {at: 8000, url: 'https://shop.test'}}"
	for _, c := range []struct {
		head, keys, addedKeys string
		scaled                int
		want                  string // empty if nothing pauses
	}{
		{keys: site, want: "https://shop.test will pause, because shop/web stops before its new version starts, and requests fail after waiting 15s: to avoid that, give it `replicas: 1` if"},
		{keys: "ports: {http: {at: 8000, publish: 80, hold_for_update: true}}", want: "port 80 will pause, because shop/web stops before its new version starts, and requests fail after waiting 5m"},
		{keys: "ports: {http: {at: 8000, publish: 80, hold: 40s}}", want: "port 80 will pause, because shop/web stops before its new version starts, and requests fail after waiting 40s"},
		{keys: "ports: {http: 8000}"},
		{keys: site + ", replicas: 1"},
		{keys: site, addedKeys: ", replicas: 1"},
		{keys: site, scaled: 2},
		{keys: site + ", each_node: true"},
		{keys: site + ", replicas: 2, update: {order: stop_first}"},
		{keys: site + ", replicas: 2, update: {order: stop_first, parallel: 2}", want: "`update: {parallel: 1}`"},
		{keys: site + ", replicas: 1, update: {order: stop_first}", want: "give it `update: {order: start_first}`"},
		{keys: site + ", replicas: 1, volumes: [data]", want: "`shared: true`"},
		{keys: site + ", exclusive: true", want: "`exclusive` rules out"},
		{head: "update: none", keys: site, want: "`replicas: 1` and `update: {order: start_first}`"},
		{head: "update: none", keys: site + ", replicas: 3", want: "`update: {parallel: 1}`"},
	} {
		parse := func(program, keys string) *tree.Spec {
			trees, err := parseTreeFiles([]string{fmt.Sprintf("edition: 2\nname: shop\n%s\nchildren:\n  - {id: web, run: %s, %s}\n", c.head, program, keys)})
			if err != nil {
				t.Fatalf("%+v: %v", c, err)
			}
			return &trees[0]
		}
		var scaled []tree.Scaled
		if c.scaled > 0 {
			scaled = []tree.Scaled{{Path: "shop/web", Size: c.scaled, Replicas: true}}
		}
		old := parse("v1", c.keys)
		got := strings.Join(applynote.Texts(findPauses(old, parse("v2", c.keys+c.addedKeys), scaled, "lan")), "\n")
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%+v: got %q", c, got)
		}
		if notes := findPauses(old, old, scaled, "lan"); len(notes) > 0 {
			t.Errorf("%+v: an unchanged file has the notes %q", c, notes)
		}
	}
}
