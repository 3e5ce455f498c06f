package httpstest

import (
	"net/http"
	"testing"

	"golang.org/x/crypto/bcrypt"
)

func TestPasswordHoldsOnEveryNode(t *testing.T) {
	c := startCluster(t, 3)
	setUsers := func(text string) string {
		output, _ := c.try("", "secret", "set", "shop/users="+c.writeFile("users", text))
		return output
	}
	lineFor := func(password string) string {
		hash, _ := bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost)
		return "staff:" + string(hash) + "\n"
	}
	expectPassword := func(right, wrong string) {
		for _, n := range c.RunningNodes() {
			c.awaitAnswer(n, "http://staff:"+right+"@shop.test/")
			if _, answer, err := fetch(c.clientVia(n, false), http.MethodGet, "http://staff:"+wrong+"@shop.test/"); answer == nil || answer.StatusCode != http.StatusUnauthorized {
				t.Fatalf("%s does not refuse the password %q: %v", n.Name, wrong, err)
			}
		}
	}
	const keys = "url: http://shop.test, basic_auth: shop/users"
	output, _ := c.tryApply(c.shop("1", 2, keys))
	c.expectText(output, "shop/users")
	setUsers("staff:plain")
	output, _ = c.tryApply(c.shop("1", 2, keys))
	c.expectText(output, "line 1 has no bcrypt hash")
	setUsers(lineFor("old"))
	c.Apply(c.shop("1", 2, keys))
	expectPassword("old", "new")

	c.expectText(setUsers("staff:plain"), "line 1 has no bcrypt hash")
	if output, code := c.try("", "secret", "remove", "shop/users"); code != 1 {
		t.Errorf("a secret in use can be removed: %s", output)
	}
	setUsers(lineFor("new"))
	expectPassword("new", "old")

	output, _ = c.tryApply(c.shop("broken", 2, keys)) // the cluster's own requests need no password
	c.expectText(output, "rolled back")
	c.upgradeAll()
	expectPassword("new", "old")

	output, _ = c.tryApply(c.shop("1", 2, "url: http://shop.test"))
	c.expectText(output, "shop.test loses its password", "nothing was applied")
	expectPassword("new", "old")
	c.do("apply", c.writeFile("tree.yaml", c.shop("1", 2, "url: http://shop.test")), "--wait", "--yes")
	output, _ = c.tryApply(c.shop("broken", 2, keys))
	c.expectText(output, "rolled back")
	expectPassword("new", "old")
	output, _ = c.try("", "rollout", "revert", "shop", "--to", "4")
	c.expectText(output, "keeps the current basic_auth")
	expectPassword("new", "old")
}
