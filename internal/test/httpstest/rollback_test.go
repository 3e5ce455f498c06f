package httpstest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/view"
)

// slowly gives the check of the answers enough time on a busy machine.
func slowly(tree string) string { return strings.Replace(tree, "min_ready: 3s", "min_ready: 8s", 1) }

func (c *cluster) expectRollback(tree string, reasons ...string) {
	c.T.Helper()
	output, code := c.tryApply(slowly(tree))
	if code != 1 {
		c.T.Fatalf("apply exited with code %d:\n%s", code, output)
	}
	c.T.Log(output)
	c.expectText(output, reasons...)
	c.Wait("the rollback", func(s apitype.Status) string {
		if r := s.Trees[0].Rollout; r == nil || r.Status != "reverted" {
			return fmt.Sprintf("the rollout is %+v", r)
		}
		return ""
	})
	if revision, _, err := fetch(c.clientVia(c.Nodes[0], false), http.MethodGet, "https://shop.test/"); revision != "1" {
		c.T.Errorf("after the rollback: %q, %v", revision, err)
	}
}

func TestBadRevisionIsRolledBackWithoutTraffic(t *testing.T) {
	c := startCluster(t, 3)
	c.applyPrivateShop(slowly(c.shop("1", 2, privateURL)))
	c.expectRollback(c.shop("broken", 2, privateURL), "answers had a 5xx status, compared with 0% without the update")
}

func TestBadChildBehindSiteIsRolledBack(t *testing.T) {
	c := startCluster(t, 1)
	tree := func(revision string) string {
		return fmt.Sprintf(`edition: 2
name: shop
update: {min_ready: 3s}
children:
- {id: php, %s, ports: {fpm: "%s:9000"}}
- {id: nginx, %s, uses: {BACKEND: php}, ports: {http: {at: "%[2]s:8080", %[4]s}}}`, c.witness(revision), c.Block.IP(100), c.witness("front"), privateURL)
	}
	c.applyPrivateShop(slowly(tree("1")))
	c.expectRollback(tree("broken"), "shop/php failed on n1", "answers of shop.test had a 5xx status")
}

func TestFailingDatabaseCausesNoRollback(t *testing.T) {
	c := startCluster(t, 1)
	c.applyPrivateShop(c.shop("1", 2, privateURL))
	c.startLoad(getPage)
	c.Submit(c.shop("2", 2, privateURL))
	c.writeFile("outage", "")
	poll.Until(t, "the critical problem", func() bool {
		p := c.findProblem(view.SiteFailing)
		return p != nil && p.Severity == view.Act && p.Headline == "shop.test answers with errors"
	})
	if output, code := c.tryApply(c.shop("2", 2, privateURL)); code != 0 || c.Settled().Trees[0].Revision != 2 {
		t.Errorf("apply exited with code %d:\n%s", code, output)
	}
}

func TestChildWithOwnVolumeIsNotRolledBack(t *testing.T) {
	c := startCluster(t, 1)
	tree := func(revision string) string {
		asCode := strings.NewReplacer("replicas: 1", "volumes: data", witnessWord+"]", witnessWord+", v"+revision+"]") // env is only a setting
		return slowly(asCode.Replace(c.shop(revision, 1, privateURL)))
	}
	c.applyPrivateShop(tree("1"))
	output, _ := c.tryApply(tree("broken"))
	c.expectText(output, "it cannot be rolled back: shop/web has a volume")
	if output, code := c.tryApply(strings.Replace(tree("broken-too"), "{min_ready: 8s", "{max_errors: none, min_ready: 3s", 1)); code != 0 {
		t.Errorf("with max_errors: none, apply exited with code %d:\n%s", code, output)
	}
}

func TestApplyCountsAnswersOrSkipsTheCheck(t *testing.T) {
	c := startCluster(t, 1)
	c.applyPrivateShop(c.shop("1", 1, privateURL))
	output, _ := c.tryApply(c.shop("2", 1, privateURL))
	c.expectText(output, "the update of shop was checked with")
	output, _ = c.try("", "apply", c.writeFile("tree.yaml", c.shop("broken", 1, privateURL)), "--wait", "--skip-site-check")
	c.expectText(output, "the update of shop was accepted without a good answer")
	c.startLoad(getPage)
	poll.Until(t, "the offer of a rollback", func() bool {
		p := c.findProblem(view.SiteFailing)
		return p != nil && strings.Contains(p.Remedies[0].Command, "rollout revert")
	})
}
