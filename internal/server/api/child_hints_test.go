package api_test

import (
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

func TestUnknownPathSuggestsChildWithSameID(t *testing.T) {
	c, ctx := newWorld(t, 1).nodes[0].client(t), t.Context()
	const file = "name: t\nchildren:\n  - {id: a, supervisor: {strategy: one_for_one}, children: [{id: redis, run: x}, {id: web, run: x}]}\n" +
		"  - {id: b, supervisor: {strategy: one_for_one}, children: [{id: web, run: x}]}\n"
	must(c.Apply(ctx, "t", file, "ann"))(t)
	for path, want := range map[string]string{"t/redis": "did you mean t/a/redis?", "t/web": "see what it has", "t/dis": "see what it has"} {
		_, err := c.Why(ctx, path)
		wantCode(t, err, apitype.CodeNotFound, want)
	}
}
