package api_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
)

const treeWithInsidePorts = `name: data
children:
  - {id: db, IMAGE, ports: {sql: {listen: 5432}, admin: {listen: 5433}}}
  - {id: mixed, IMAGE, ports: {open: {listen: 80, at: 8080}, inside: {listen: 81}}}
  - {id: dns, IMAGE, ports: {tcp: {listen: 53, at: 8053}, udp: {listen: 53, protocol: udp}}}
  - {id: web, IMAGE, ports: {http: {listen: 80, publish: 8081}}}
  - {id: idle, IMAGE}
`

func TestTokenKeepsButAddsNoReferenceToAnInsidePort(t *testing.T) {
	w := newWorld(t, 1)
	withImage := strings.NewReplacer("IMAGE", uploadedImage).Replace
	shop := func(keys string) string { return withImage(fmt.Sprintf("name: shop\nchildren: [{id: app, %s}]", keys)) }
	apply := func(text string) { w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, text)}) }
	ask := w.grantShop(access.Admin)
	expect := func(want int, method, path, body string) {
		t.Helper()
		if code, answer := ask(method, path, body); code != want || code == 403 && !strings.Contains(answer, "expose: inside") {
			t.Errorf("%s %s with %s: got %d %s, want %d", method, path, body, code, answer, want)
		}
	}
	apply(withImage(treeWithInsidePorts))
	apply(shop("run: a, user: shop, uses: {DB: data/db}"))
	for _, keys := range []string{
		"IMAGE, uses: {DB: data/db}", "IMAGE, hosts: {db: data/db}", "IMAGE, hosts: {db: data/mixed}", `IMAGE, uses: {DB: "data/dns:tcp"}`,
		"IMAGE, uses: {DB: later/db}", `IMAGE, uses: {DB: "data/web:later"}`, "IMAGE, hosts: {db: data/idle}",
		"IMAGE, replicas: 2, uses: {DB: data/db}", "supervisor: {strategy: one_for_one}, children: [{id: deep, IMAGE, uses: {DB: data/db}}]",
		"pool: {size: 0, max: 2, template: {IMAGE, uses: {DB: data/db}}}", `IMAGE, schedule: "@daily", hosts: {db: data/db}`,
	} {
		expect(403, "PUT", "/v1/trees/shop", shop(keys))
	}
	for _, keys := range []string{"IMAGE, uses: {DB: data/mixed}", "IMAGE, hosts: {db: data/web, mail: 192.0.2.1}", "run: a, user: shop, uses: {DB: later/db}"} {
		expect(200, "POST", "/v1/plan", shop(keys))
	}

	apply(shop(`IMAGE, uses: {DB: "data/db:sql", NEXT: later/db}`))
	expect(200, "POST", "/v1/plan", shop(`IMAGE, run: b, uses: {RENAMED: "data/db:sql", NEXT: later/db}`))
	expect(403, "POST", "/v1/plan", shop(`IMAGE, uses: {DB: "data/db:admin"}`))
}

func TestTokenDoesNotRestoreAReferenceByARollback(t *testing.T) {
	w := newImageWorld(t)
	image := "docker-archive:" + imageWithVersion(t, "one").Archive(t, "app:1")
	for _, keys := range []string{"id: user, uses: {DB: data/db}", "id: other"} {
		w.mustApply(fmt.Sprintf("name: shop\nchildren: [{%s, image: %q, schedule: manual}]", keys, image))
	}
	const rollback = `{"path":"shop","version":1}`
	if code, body := w.grantShop(access.Admin)("POST", "/v1/rollout/revert", rollback); code != 403 || !strings.Contains(body, "adds data/db to `uses`") {
		t.Errorf("got %d %s", code, body)
	}
}
