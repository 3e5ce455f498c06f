package api_test

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// shopWithWeb returns a tree whose only child runs a program, and has further keys.
func shopWithWeb(program, keys string) string {
	return "name: shop\nupdate: {min_ready: 1h}\nchildren: [{id: web, run: ./" + program + ", " + keys + "}]\n"
}

// portWith returns the key ports with one port that has these keys.
func portWith(keys string) string { return "ports: {http: {at: 8000, " + keys + "}}" }

const (
	openSite       = "url: 'http://shop.test'"
	restrictedSite = openSite + ", allow: 10.0.0.0/8"
)

// beginUpdate runs v1 with the keys before, and begins an update to v2 with the keys after.
func beginUpdate(t *testing.T, before, after string) *world {
	w := newWorld(t, 1)
	c := w.nodes[0].client(t)
	must(c.Apply(t.Context(), "shop", shopWithWeb("v1", before), ""))(t)
	w.start("shop/web", w.nodes[0], 42)
	risks := must(c.Plan(t.Context(), shopWithWeb("v2", after)))(t).Risks
	must(c.Confirm(risks).Apply(t.Context(), "shop", shopWithWeb("v2", after), ""))(t)
	return w
}

// failUpdate lets the previous process of shop/web stop, and the new one crash.
func failUpdate(w *world) {
	for _, event := range []tree.ChildEvent{{Ordered: true}, {Code: 3}} {
		event.Path, event.Epoch, event.Type = "shop/web", w.epoch("shop/web"), tree.EventExited
		w.must(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{event}})
	}
}

func TestRollbackKeepsProtections(t *testing.T) {
	const backup = "volumes: data, backup: {schedule: '@daily'}"
	for name, c := range map[string]struct{ before, after, want, kept string }{
		"new allow":     {portWith(openSite), portWith(restrictedSite), portWith(restrictedSite), "allow of web"},
		"shorter allow": {portWith(restrictedSite), portWith(openSite + ", allow: 10.1.0.0/16"), portWith(openSite + ", allow: 10.1.0.0/16"), "allow of web"},
		"longer allow":  {portWith(restrictedSite), portWith(openSite + ", allow: [10.0.0.0/7, 192.0.2.1]"), portWith(restrictedSite), ""},
		"no allow":      {portWith(restrictedSite), portWith(openSite), portWith(restrictedSite), ""},
		"other URL":     {portWith(openSite), portWith("url: 'http://new.test', allow: 10.0.0.0/8"), portWith(restrictedSite), "allow of web"},
		"other port":    {portWith(openSite), "ports: {main: {at: 8000, " + restrictedSite + "}}", portWith(restrictedSite), "allow of web"},
		"new backup":    {"volumes: data", backup, backup, "backup of web"},
		"new schedule":  {"volumes: data, backup: {schedule: manual}", backup, backup, "backup of web"},
		"new volume":    {"env: {A: a}", backup, "env: {A: a}", ""},
		"older logs":    {"log: {max_age: 24h}", "log: {max_age: never}", "log: {max_age: never}", "log.max_age of web"},
		"younger logs":  {"log: {max_age: never}", "log: {max_age: 24h}", "log: {max_age: never}", ""},
	} {
		for _, way := range []string{"automatic", "revert", "revert to"} {
			t.Run(name+"/"+way, func(t *testing.T) {
				t.Parallel()
				w := beginUpdate(t, c.before, c.after)
				cl := w.nodes[0].client(t)
				var done apitype.Done
				switch way {
				case "automatic":
					failUpdate(w)
				case "revert":
					done = must(cl.Rollout(t.Context(), tree.RolloutRevert, "shop"))(t)
				default:
					done = must(cl.RevertTo(t.Context(), "shop", 1))(t)
				}
				if plan := must(cl.Plan(t.Context(), shopWithWeb("v1", c.want)))(t); len(plan.Changes) > 0 {
					t.Errorf("the tree differs from v1 with %s: %+v", c.want, plan.Changes)
				}
				if way != "automatic" && (!strings.Contains(done.Message, c.kept) || strings.Contains(done.Message, "keeps the current") != (c.kept != "")) {
					t.Errorf("the answer is %q, and should name %q as kept", done.Message, c.kept)
				}
			})
		}
	}
}

func TestRollbackThatMustOpenAURLIsRefused(t *testing.T) {
	for name, c := range map[string]struct{ before, after, url string }{
		"restricted path": {portWith(openSite), "ports: {http: {at: 8000, " + openSite + "}, admin: {at: 8001, url: 'http://shop.test/admin', allow: 10.0.0.1}}", "shop.test/admin"},
		"published port":  {portWith("publish: 8080"), portWith(restrictedSite), "shop.test"},
		"both":            {portWith("publish: 8080, " + openSite), portWith(restrictedSite), "shop.test"},
	} {
		t.Run(name, func(t *testing.T) {
			w := beginUpdate(t, c.before, c.after)
			cl, want := w.nodes[0].client(t), "would open "+c.url+","
			_, err := cl.Rollout(t.Context(), tree.RolloutRevert, "shop")
			wantCode(t, err, apitype.CodeRefused, want)
			_, err = cl.RevertTo(t.Context(), "shop", 1)
			wantCode(t, err, apitype.CodeRefused, want)
			failUpdate(w)
			if r := must(cl.Tree(t.Context(), "shop"))(t).Rollout; r.Status != "halted" || !strings.Contains(r.Why, want) {
				t.Errorf("after a failure the rollout is %+v", r)
			}
		})
	}
}

func TestRollbackOfOnlyARestrictionIsRefused(t *testing.T) {
	c := newWorld(t, 1).nodes[0].client(t)
	for _, keys := range []string{openSite, restrictedSite} {
		must(c.Apply(t.Context(), "shop", shopWithWeb("v1", portWith(keys)), ""))(t)
	}
	_, err := c.Rollout(t.Context(), tree.RolloutRevert, "shop")
	wantCode(t, err, apitype.CodeRefused, "would change nothing")
}
