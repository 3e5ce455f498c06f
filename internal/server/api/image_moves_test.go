package api_test

import (
	"fmt"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/spec"
)

func TestNodeThatCannotRunImages(t *testing.T) {
	const lack = "cannot run images: install runc"
	w := newWorld(t, 2)
	w.nodes[0].machine.SetImageCheck(func(node string, _ bool) string {
		if node == w.nodes[1].self.ID {
			return lack
		}
		return ""
	})
	c, ctx := w.nodes[1].client(t), t.Context()
	w.addVolume("t/data", "n1")
	image := fmt.Sprintf("image: {name: 'example.com/db:1', digests: {amd64: 'sha256:%064d'}}", 1)
	file := "edition: 2\nname: t\nchildren: [{id: db, " + image + ", volumes: {data: /data}}, {id: web, " + image + "}]\n"
	parsed := must(spec.Parse("tree.yaml", []byte(file)))(t)
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: &parsed})
	w.start("t/db", w.nodes[0], 42)

	if nodes := must(c.Nodes(ctx))(t); nodes[0].Reason != "" || nodes[1].Reason != lack {
		t.Errorf("nodes: %+v", nodes)
	}
	if y := must(c.Why(ctx, "t/web"))(t).Waiting; y == nil || len(y.Refusals) != 1 || y.Refusals[0] != (apitype.Refusal{Node: "n2", Reason: lack}) {
		t.Errorf("why: %+v", y)
	}
	_, err := c.Verb(ctx, "move", "t/db", "n2")
	wantCode(t, err, apitype.CodeRefused, "t/db cannot move to n2, which "+lack)
}
