package workload

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/witness"
)

// namedPool is the path of the pool in the workload "names".
const namedPool = "saas/a"

// maxNamesPerRequest is how many names a client adds or removes at once.
const maxNamesPerRequest = 3

// poolNames are few, so that clients often add a name whose previous instance is still stopping, or is on a lost node.
var poolNames = strings.Fields("ada bob cy dee eve fay gus hal ivy jo kim lee")

// namesWorkload has a pool that cannot hold all names, so that some requests are refused although a part of them would fit.
func namesWorkload(steady Tree) Workload {
	saas := Tree{
		Name: "saas", Policy: generousPolicy, Exclusive: true, Children: membersWithScript(1, witness.Script{Linger: 300 * time.Millisecond}),
		instances: poolNames, maxNames: 2 * len(poolNames) / 3,
	}
	return Workload{
		Name: "names", Line: "clients add and remove the exclusive instances of a named pool, up to its limit",
		Checkers: []string{"names", "overlap"}, Clients: 7, Pace: 400 * time.Millisecond, Trees: []Tree{saas, steady},
		Mix: map[history.Kind]int{history.AddNames: 4, history.RemoveNames: 3, history.ListNames: 4, history.Write: 2, history.Read: 2},
	}
}

// MaxNames returns how many names the workload's named pool may have, or 0 if there is no such pool.
func (w Workload) MaxNames() (limit int) {
	for _, t := range w.Trees {
		limit = max(limit, t.maxNames)
	}
	return limit
}

// wrapInNamedPool returns the keys of a pool whose template has the given keys.
func wrapInNamedPool(keys string, maxNames int) string {
	text := fmt.Sprintf("    pool:\n      named: true\n      max: %d\n      template:\n", maxNames)
	for line := range strings.Lines(keys) {
		text += "    " + line
	}
	return text
}

func randomNames(rng *rand.Rand) (names []string) {
	for _, i := range rng.Perm(len(poolNames))[:1+rng.IntN(maxNamesPerRequest)] {
		names = append(names, poolNames[i])
	}
	return names
}

// IsListed reports whether the latest list of names that a client has received has the instance at path.
func (c *Clients) IsListed(path string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Contains(c.lastNames, strings.TrimPrefix(path, namedPool+"/"))
}
