package judge

import (
	"math"

	"github.com/selfware/selfware/internal/https/site"
)

const (
	// minErrors is the fewest errors that can fail an update, and minReference the fewest answers to compare them with.
	minErrors    = 10
	minReference = 5
	// deviations is by how many standard deviations a difference must exceed the limit, so that chance does not explain it.
	deviations = 3
)

// sample has the answers with the update and those without it, for the same period.
type sample struct{ updated, reference site.Counts }

// comparison collects the samples of one kind of request during a trial.
type comparison struct {
	total sample
	// latest is the last sample in which the updated worker had a request.
	latest sample
}

// addSample adds the answers since the previous sample. If isFixed is true, s.reference is the same in every sample.
func (c *comparison) addSample(s sample, isFixed bool) {
	c.total = sample{c.total.updated.Plus(s.updated), c.total.reference.Plus(s.reference)}
	if isFixed {
		c.total.reference = s.reference
	}
	if s.updated.Requests > 0 {
		c.latest = s
	}
}

// isClearlyWorse reports whether the update has raised the share of errors by more than limit, and still does. So errors that
// stop once a program has warmed up do not count.
func (c *comparison) isClearlyWorse(limit float64) bool {
	updated, reference := c.total.updated, c.total.reference
	if updated.Errors < minErrors || reference.Requests < minReference {
		return false
	}
	usual := float64(reference.Errors+1) / float64(reference.Requests+2) // a few good answers do not prove a share of 0
	deviation := math.Sqrt(usual * (1 - usual) * (1/float64(updated.Requests) + 1/float64(reference.Requests)))
	return updated.ErrorShare() > reference.ErrorShare()+limit+deviations*deviation &&
		c.latest.updated.ErrorShare() > c.latest.reference.ErrorShare()+limit
}

// growth is how much the counters of all relays have grown between two reports.
type growth struct {
	urls map[string]site.Counts
	runs map[site.Run]site.Counts
}

// growthBetween compares two sets of reports, which are by node. It leaves out nodes that are missing from either.
func growthBetween(before, after map[string]*site.Report) growth {
	sum := growth{make(map[string]site.Counts), make(map[site.Run]site.Counts)}
	for node, report := range after {
		if before[node] != nil {
			earlier, later := countersOf(before[node]), countersOf(report)
			addGrowth(sum.urls, earlier.urls, later.urls)
			addGrowth(sum.runs, earlier.runs, later.runs)
		}
	}
	return sum
}

func countersOf(report *site.Report) growth {
	all := growth{make(map[string]site.Counts), make(map[site.Run]site.Counts)}
	for _, u := range report.URLs {
		all.urls[u.Key] = u.Total.Counts
	}
	for _, r := range report.Runs {
		all.runs[r.Run] = r.Counts
	}
	return all
}

func addGrowth[K comparable](sum, earlier, later map[K]site.Counts) {
	for key, now := range later {
		if was := earlier[key]; now.Requests >= was.Requests && now.Errors >= was.Errors { // otherwise the relay is new
			sum[key] = sum[key].Plus(site.Counts{Requests: now.Requests - was.Requests, Errors: now.Errors - was.Errors})
		}
	}
}
