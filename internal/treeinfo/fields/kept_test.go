package fields_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/treeinfo/fields"
)

func TestScopedCallerKeepsWhatAnAdministratorHasSet(t *testing.T) {
	const db = "id: db, run: ./v1, user: shop, volumes: [data], mirror: 1GiB, ports: {sql: {at: 5432, publish: 5433}}, " +
		"backup: {schedule: manual, to: /r, keep: 14d, max_pause: 9s, env: {A: b, RESTIC_PASSWORD: {secret: shop/key}}}"
	caller := fields.ScopedCaller{User: "shop", Current: shopWith(t, db)}
	for _, c := range []struct{ from, to, want string }{
		{"v1", "v2", ""},
		{"manual", "every 1h", ""},
		{"14d", "30d", ""},
		{"14d", "1d", "backup.keep"},
		{"/r", "/other", "backup.to"},
		{"A: b", "A: c", "backup.env"},
		{"A: b, ", "", "backup.env"},
		{"shop/key", "shop/mine", "backup.env"},
		{"[data]", "[other]", "backup.to"},
		{"9s", "10s", "max_pause"},
		{"1GiB", "2GiB", "mirror"},
		{"[data]", "[data, more]", "mirror"},
		{"id: db", "id: db, replicas: 2", "mirror"},
		{"5433", "5434", "publish"},
		{"5433", "5433, protocol: udp", "publish"},
		{"id: db", "id: other", "publish"},
		{"5432", "543", "below 1024"},
	} {
		refusals := caller.CheckFile(shopWith(t, strings.Replace(db, c.from, c.to, 1)))
		if (refusals == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(refusals), c.want) {
			t.Errorf("%q instead of %q: got %v, want %q", c.to, c.from, refusals, c.want)
		}
	}
}

func TestScopedCallerKeepsReservations(t *testing.T) {
	const web = "id: web, run: ./v1, user: shop, cpu: 500m, memory: 2GiB, replicas: 2"
	caller := fields.ScopedCaller{User: "shop", Current: shopWith(t, web)}
	for _, c := range []struct {
		from, to  string
		isRefused bool
	}{
		{"v1", "v2", false},
		{"2GiB", "1GiB", false},
		{"replicas: 2", "replicas: 1", false},
		{"cpu: 500m, memory: 2GiB, replicas: 2", "replicas: 9", false},
		{"2GiB", "3GiB", true},
		{"500m", "600m", true},
		{"replicas: 2", "replicas: 3", true},
		{"replicas: 2", "each_node: true", true},
		{"id: web", "id: other", true},
	} {
		refusals := caller.CheckFile(shopWith(t, strings.Replace(web, c.from, c.to, 1)))
		if strings.Contains(fmt.Sprint(refusals), "mem_reservation") != c.isRefused || !c.isRefused && refusals != nil {
			t.Errorf("%q instead of %q: got %v", c.to, c.from, refusals)
		}
	}
}

func TestShareOfBackups(t *testing.T) {
	full := fields.Holdings{BackedUp: []string{"shop/data"}, LeftBackups: 100}
	checkShareCases(t, map[string]shareCase{
		"a removal":        {full, fields.Change{Remove: "shop/data"}, "100 backups"},
		"without a backup": {full, fields.Change{Remove: "shop/cache"}, ""},
		"a deploy":         {full, fields.Change{File: shopWith(t, "id: a, run: ./a, volumes: data")}, ""},
		"the last":         {fields.Holdings{BackedUp: full.BackedUp, LeftBackups: 99}, fields.Change{Remove: "shop/data"}, ""},
	})
}
