package treefile

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/spec"
)

func TestWarningsAboutPrograms(t *testing.T) {
	for keys, want := range map[string]string{
		`run: docker run --rm redis`:                                "`docker run` outlives",
		`run: /usr/bin/podman container run redis`:                  "`podman run` outlives",
		`run: docker -H unix:///run/d.sock --debug compose up`:      "`docker compose` outlives",
		`run: docker-compose up`:                                    "`docker-compose` outlives",
		`run: sudo -u app docker start -a db`:                       "`docker start` outlives",
		`run: [sh, -c, "docker rm -f db;exec docker run postgres"]`: "`docker run` outlives",
		`pool: {size: 2, template: {run: docker run redis}}`:        "`docker run` outlives",
		`supervisor: {}, children: [{id: b, run: docker run x}]`:    "shop/a/b: a container",
		`run: docker system prune -f`:                               "",
		`image: docker, run: docker run redis`:                      "",
		`run: docker logs run`:                                      "",
		`run: echo docker run`:                                      "",
		`run: app, writes: [/srv]`:                                  "shop/a: `writes` does not stop root",
		`run: app, writes: [/srv], user: root`:                      "shop/a: `writes` does not stop root",
		`run: app, writes: [/srv], user: app`:                       "",
	} {
		parsed, err := spec.Parse("shop.yaml", []byte("{name: shop, children: [{id: a, "+keys+"}]}"))
		if err != nil {
			t.Fatalf("%s: %v", keys, err)
		}
		got := strings.Join(programWarnings(parsed), "\n")
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", keys, got, want)
		}
	}
}
