package httpstest

import (
	"net"
	"testing"
)

func TestDeployFailsIfAPortWorksOnNoNode(t *testing.T) {
	c := startCluster(t, 1)
	other, err := net.Listen("tcp", c.Block.IP(100)+":8080")
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	file := c.shop("1", 1, "hold: 5s")
	output, code := c.tryApply(file)
	if code != 1 {
		t.Fatalf("apply --wait exits with code %d:\n%s", code, output)
	}
	c.expectText(output, "shop/web:http works on no node", "(pid ")
	other.Close()
	if output, code := c.tryApply(file); code != 0 {
		t.Fatalf("with a free port, apply --wait exits with code %d:\n%s", code, output)
	}
}
