package verdict

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/site"
)

// This file has the rules for the URLs of named pools. The visitors of all names are added up, as for replicas. But each instance
// has its own data, so one may fail, or lack a page, whichever revision it runs.

const (
	// maxFailingNames limits the entries that AddFailingNames adds to a baseline.
	maxFailingNames = 64
	statusFailed    = 500
)

// AddFailingNames adds to site.Baseline.URLs the named instances that it lacks, and whose visitors mostly get errors.
func AddFailingNames(urls []site.AnsweringURL, state State, reports map[string]*site.Report) []site.AnsweringURL {
	sums := make(map[site.Run]site.Counts)
	for _, node := range slices.Sorted(maps.Keys(reports)) {
		for _, r := range reports[node].Runs {
			sums[r.Run] = sums[r.Run].Plus(r.Counts)
		}
	}
	limit := len(urls) + maxFailingNames
	for _, w := range state.Workers {
		if sums[w.Run].ErrorShare() <= 0.5 {
			continue
		}
		for _, r := range state.Routes {
			address := r.AddressFor(path.Base(w.Path))
			isListed := slices.ContainsFunc(urls, func(u site.AnsweringURL) bool { return u.Address == address })
			if r.Named && r.Child() == w.Child && !isListed && len(urls) < limit {
				urls = append(urls, site.AnsweringURL{Key: r.Key(), Address: address, Status: statusFailed})
			}
		}
	}
	return urls
}

// findStatusOfName is findStatusBefore for one instance behind a Named route. An instance that was not asked before the update
// must not fail if another instance has worked, but it need not have a page.
func findStatusOfName(b *site.Baseline, r *site.Route, instance string) (status int) {
	own := r.AddressFor(path.Base(instance))
	for _, was := range b.URLs {
		worker, _, _ := strings.Cut(was.Address, ":")
		isSameURL := was.Key == r.Key()
		switch {
		case was.Address == own && isSameURL:
			return was.Status
		case was.Address == own:
			return max(was.Status, statusNotFound)
		case isSameURL || was.Address == r.AddressFor(path.Base(worker)):
			other := max(was.Status, statusNotFound)
			status = min(cmp.Or(status, other), other)
		}
	}
	return status
}

// listFailingNames returns the paths of the named instances whose URL failed before the update. Their answers prove nothing.
func listFailingNames(b *site.Baseline, routes []site.Route) map[string]bool {
	failing := make(map[string]bool)
	for _, was := range b.URLs {
		worker, _, _ := strings.Cut(was.Address, ":")
		isOfName := func(r site.Route) bool { return r.Named && r.AddressFor(path.Base(worker)) == was.Address }
		if (site.Reply{Status: was.Status}).HasFailed() && slices.ContainsFunc(routes, isOfName) {
			failing[worker] = true
		}
	}
	return failing
}

// addTargetOfName makes a trial request the URL of a named pool: its own host, or else the host of the first instance that has
// worked, if the worker is behind the pool.
func (u *Update) addTargetOfName(t *trial, r site.Route) {
	instance := t.Path
	if t.isBehind {
		i := slices.IndexFunc(u.state.Workers, func(w Worker) bool { return w.Child == r.Child() && !u.failingNames[w.Path] })
		if i < 0 {
			return
		}
		instance = u.state.Workers[i].Path
	}
	if status := findStatusOfName(u.baseline, &r, instance); status != 0 {
		probe := site.Probe{Key: r.Key(), Instance: instance, Patience: site.HangTime}
		t.targets = append(t.targets, &target{Probe: probe, statusBefore: status, namedRoute: &r})
	}
}

// statusBeforeFor returns the status with which the reply to a request is compared.
func (u *Update) statusBeforeFor(r *Request) int {
	if r.isToPeer && r.target.namedRoute != nil {
		return findStatusOfName(u.baseline, r.target.namedRoute, r.Instance)
	}
	return r.target.statusBefore
}

// isNamedPool reports whether a child with a URL is a named pool.
func (u *Update) isNamedPool(child string) bool {
	return slices.ContainsFunc(u.state.Routes, func(r site.Route) bool { return r.Named && r.Child() == child })
}
