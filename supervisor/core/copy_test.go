package core

import (
	"encoding/json"
	"testing"
)

func TestCopyHasTheHistoryOfEachChild(t *testing.T) {
	p := newPlayer(t, "t\n  a\n  b", "boot", "crash t/a")
	nodes, i := p.tree.State().Nodes, 0
	for ns := range p.tree.Copy().Nodes() {
		got, _ := json.Marshal(ns) // plain data, so there is no error
		want, _ := json.Marshal(&nodes[i])
		p.expect(string(want), string(got))
		i++
	}
	p.expect("2", i)
}

func TestCopyKeepsTheRestartWindowOfALeavingChild(t *testing.T) {
	p := newPlayer(t, "t\n  a\n  b", "boot", "at 1s", "crash t/a")
	p.edit("t\n  b")
	c := p.tree.Copy()
	p.edit("t\n  a\n  b")
	p.play("settle", "at 2m", "crash t/a")
	p.expect("[1s] [2m0s]", c.Root.Leaving[0].Window, p.tree.State().Nodes[0].Window)
}
