package control

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/internal/network/nodenet"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree"
)

// inheritedMachine has a container and a relay of an earlier agent. That relay never answers.
type inheritedMachine struct{ containerMachine }

func (inheritedMachine) ContainerNetwork() *nodenet.Network { return new(nodenet.Network) }
func (inheritedMachine) Containers() []netmap.Container {
	return []netmap.Container{{Path: "blog/web"}}
}
func (inheritedMachine) Relays() map[int]bool { return map[int]bool{1: true} }

func TestContainerNeverStartsWithoutItsNetworks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := New(Config{Machine: inheritedMachine{}})
		networks := netmap.Networks{"shop": {{"shop/db": {IsInternal: true}}}}
		c.Learn(&link.Down{Ports: &link.PortsDown{Addresses: &link.Addresses{Sum: "sum", Networks: networks}}, Orders: containerOrders})
		for start := time.Now(); !c.PrepareContainer("shop/db", new(tree.Container)); time.Sleep(time.Second) {
			if time.Since(start) > time.Minute {
				t.Fatal("the container waits for the relay without end")
			}
			c.updateContainers()
		}
		if view := c.network.view; view == nil || !view.Directory.Networks.IsInternal("shop/db") {
			t.Errorf("the container may start with the view %+v", view)
		}
	})
}
