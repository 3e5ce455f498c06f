package verdict

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/internal/base/site"
)

// This file turns the relays' counters into the requests since the previous report.

// maxSamples limits the pages for which a path is kept.
const maxSamples = 1024

type counters struct {
	// last has the last report of each node. A node that misses a report catches up with its next one.
	last    map[string]map[runPage]site.PageTraffic
	samples map[site.Page]sample
}

type runPage struct {
	run  site.Run
	page site.Page
}

// sample is a path of a page that was answered quickly, with the key of its URL.
type sample struct{ key, path string }

// growth is what one relay has counted for a run since its previous report.
type growth struct {
	run   site.Run
	total site.Counts
	pages []site.PageTraffic
}

func newCounters() counters {
	return counters{make(map[string]map[runPage]site.PageTraffic), make(map[site.Page]sample)}
}

// addReports returns what is new in the reports. The first report of a node has nothing new, because its age is unknown.
func (c *counters) addReports(reports map[string]*site.Report) (all []growth) {
	for _, node := range slices.Sorted(maps.Keys(reports)) {
		before, now := c.last[node], make(map[runPage]site.PageTraffic)
		for _, r := range reports[node].Runs {
			total := runPage{r.Run, site.AllPages}
			now[total] = site.PageTraffic{Counts: r.Counts}
			grown := growth{run: r.Run, total: subtractCounters(now[total], before[total]).Counts}
			for _, p := range r.Pages {
				now[runPage{r.Run, p.Page}] = p
				// A page cannot have grown by more than its run, unless the previous report had no room for it.
				if added := subtractCounters(p, before[runPage{r.Run, p.Page}]); added.Requests+added.Slow > 0 && added.Requests <= grown.total.Requests {
					grown.pages = append(grown.pages, added)
				}
				if p.Path != "" && len(c.samples) < maxSamples {
					c.samples[p.Page] = sample{p.Key, p.Path}
				}
			}
			if before != nil {
				all = append(all, grown)
			}
		}
		c.last[node] = now
	}
	return all
}

func subtractCounters(now, before site.PageTraffic) site.PageTraffic {
	added := site.PageTraffic{Page: now.Page, Counts: now.Minus(before.Counts), Slow: now.Slow - before.Slow, Missing: now.Missing - before.Missing}
	if min(added.Errors, added.Requests-added.Errors, added.Slow, added.Missing) < 0 { // the relay is new
		return now
	}
	return added
}
