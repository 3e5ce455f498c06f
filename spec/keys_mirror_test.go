package spec

import (
	"strings"
	"testing"
)

func TestMirrorAppliesToTheWholeGroup(t *testing.T) {
	const file = `name: shop
children:
  - {id: cron, run: x, volumes: {cache: {shared: true}}}
  - {id: web, run: x, volumes: {cache: {shared: true}, uploads: {shared: true}}}
  - {id: api, run: x, volumes: {uploads: {shared: true}}, mirror: 2GiB}
  - {id: db, run: x, volumes: [data]}
`
	parsed, err := Parse("shop.yaml", []byte(file))
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []int64{2 << 30, 2 << 30, 2 << 30, 0} {
		if c := parsed.Children[i]; c.Program.Mirror != want {
			t.Errorf("%s has a mirror of %d bytes, want %d", c.ID, c.Program.Mirror, want)
		}
	}
}

func TestBadMirrorsAreRefused(t *testing.T) {
	for children, want := range map[string]string{
		`{id: a, run: x, mirror: 1GiB}`:                                "mirror needs volumes",
		`{id: a, run: x, volumes: [v], mirror: 20}`:                    "at least 64MiB",
		`{id: a, run: x, volumes: [v], mirror: 2TiB}`:                  "at most 1TiB",
		`{id: a, run: x, volumes: [v], mirror: true}`:                  "mirror must be",
		`{id: a, run: x, volumes: [v], mirror: 1GiB, each_node: true}`: "cannot be used with each_node",
		`{id: a, run: x, volumes: {v: {shared: true}}, mirror: 1GiB}, {id: b, run: x, volumes: {v: {shared: true}}, mirror: 2GiB}`: "different values for mirror",
	} {
		if _, err := Parse("t.yaml", []byte("{name: t, children: ["+children+"]}")); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want %q", children, err, want)
		}
	}
}
