package browsertest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/webtest"
	"github.com/selfware/selfware/spec"
)

type cluster = webtest.Cluster

func off(nodes ...string) (faults []spec.Fault) {
	for _, node := range nodes {
		faults = append(faults, spec.Fault{At: 2 * time.Minute, Node: node, Down: 10 * time.Minute})
	}
	return faults
}

const hungry = "name: index\nchildren: [{id: build, run: build, memory: 40GiB}]"

// A drill is a fault, what the first screen must say of it, and how it ends: by a button, by what is
// done elsewhere, or when its nodes are back.
var drills = []struct {
	name, cause, command, button string
	faults                       []spec.Fault
	strike, mend                 func(*cluster)
}{
	{name: "bad config", cause: "/etc/pay.conf: permission denied", command: "selfware-node start pay", button: "Start pay", strike: (*cluster).BadConfig},
	{
		name: "out of memory", cause: "out of memory", command: "selfware-node tree --file shop", strike: (*cluster).Leak,
		mend: func(c *cluster) { c.Apply(strings.Replace(webtest.Shop, "256MiB", "384MiB", 1)) },
	},
	{
		name: "no room", cause: "memory", command: "selfware-node why index/build", strike: func(c *cluster) { c.Apply(hungry) },
		mend: func(c *cluster) { c.Apply(strings.Replace(hungry, "40GiB", "4GiB", 1)) },
	},
	{name: "quorum lost", cause: "n2 and n3", command: "systemctl start selfware-node", faults: off("n2", "n3")},
	{name: "voter lost", cause: "cannot survive the loss of another voter", command: "systemctl start selfware-node", faults: off("n3")},
	{
		name: "slow disk", cause: "340", command: "selfware-node doctor",
		strike: func(c *cluster) { c.SlowDisk("n2") }, mend: func(c *cluster) { c.SlowDisk("") },
	},
	{name: "halted update", cause: "code 3", command: "selfware-node rollout revert pay", button: "Roll back the update", strike: (*cluster).HaltUpdate},
	{
		name: "forgotten pause", cause: "a new disk", command: "selfware-node resume shop/web", button: "Resume shop/web",
		strike: func(c *cluster) { c.Verb("pause", "shop/web", "a new disk"); c.Pass(24 * time.Hour) },
	},
}

// TestDrills: cause and command come to the open first screen without a key or scrolling, and a remedy
// is two presses of Enter away.
func TestDrills(t *testing.T) {
	const onScreen = `[...document.querySelectorAll(%q)].some(el => el.innerText.includes(%q) && el.getBoundingClientRect().bottom <= innerHeight)`
	shop := strings.Replace(webtest.Shop, "run: job,", "run: job, rebalance: true,", 1) // so that it spreads out after a node returns
	for _, d := range drills {
		for _, width := range []int64{laptop, phone} {
			t.Run(fmt.Sprint(d.name, " at ", width), func(t *testing.T) {
				c := webtest.New(t, d.faults, shop, webtest.Pay)
				base := c.Serve(webtest.Operator)
				b := newTab(t, width).open(base + "/ui/")
				if b.shows(".calm", "All right"); d.strike != nil {
					d.strike(c)
				}
				c.Pass(3 * time.Minute)
				b.await(onScreen, "[data-problem]:not(.resolved) :is(h2, .cause, samp)", d.cause)
				b.await(onScreen, "[data-problem]:not(.resolved) code", d.command)
				b.await(`/^[✖▲]/.test(document.title) && !document.querySelector('.calm')`)
				b.audit(d.name)
				b.picture(fmt.Sprint("drill-", strings.ReplaceAll(d.name, " ", "-"), "-", width))
				if d.button != "" {
					b.ask(d.button)
					b.shows("dialog code", d.command)
					b.confirm()
				}
				if d.mend != nil {
					d.mend(c)
				}
				c.Pass(61 * time.Minute)
				b.shows("[role=status]", "all right")
				b.shows(".resolved", "resolved 0")
			})
		}
	}
}
