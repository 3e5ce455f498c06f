package decide

import (
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
)

const blogFile = `edition: 2
name: s
strategy: rest_for_one
children:
  - {id: one, supervisor: {strategy: one_for_one}, children: [{id: db, run: x, nodes: [n1], volumes: [data]}]}
  - {id: two, supervisor: {strategy: one_for_one}, children: [{id: php, run: x, nodes: [n1], ports: {fcgi: 9000}, volumes: {html: {shared: true}}}]}
  - {id: three, supervisor: {strategy: one_for_one}, children: [{id: nginx, run: x, volumes: {html: {shared: true}}}]}
`

func TestGroupWithScaledWorkerMovesAfterItsDatabase(t *testing.T) {
	c := newTestCluster(t, "n1")
	c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 3}})
	c.applyFile(blogFile)
	c.finishTransfers()
	c.Node("n2", nil)
	c.Apply(fsm.Command{Type: fsm.TypeScale, Scale: &fsm.Scale{Path: "s/two/php", Size: 2}})
	c.expectOn("n1", "s/one/db s/three/nginx s/two/php")
	c.settle()
	const group = "s/three/nginx s/two/php/1 s/two/php/2"
	c.expectOn("n1", "s/one/db "+group)
	c.drain(fsm.NodeRef{ID: "n1", On: true})
	c.finishTransfers()
	c.wait(catchUpTime - time.Second)
	c.expectOn("n1", group)
	c.wait(time.Second)
	c.finishTransfers()
	c.expectOn("n2", "s/one/db "+group)
}
