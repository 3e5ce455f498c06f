package doctor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	answerTime = 3500 * time.Millisecond
	maxSkew    = 500 * time.Millisecond
)

// ErrTooOld: the node has a version that cannot examine itself.
var ErrTooOld = errors.New("its version is too old for this")

// Collect asks nodes for their reports, all at once. The findings are about those that give none.
func Collect(ctx context.Context, nodes []string, ask func(ctx context.Context, node string) (Report, error)) (reports []Report, missing []Finding) {
	if len(nodes) > MaxNodes {
		missing = append(missing, Found(Note, "node", "only %d nodes were asked, and not %s", MaxNodes, some(nodes[MaxNodes:])).Mend("run this on them too"))
		nodes = nodes[:MaxNodes]
	}
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	all, errs := make([]Report, len(nodes)), make([]error, len(nodes))
	var asking sync.WaitGroup
	for i, node := range nodes {
		asking.Go(func() {
			asked := time.Now()
			if all[i], errs[i] = ask(ctx, node); errs[i] != nil && ctx.Err() != nil {
				errs[i] = fmt.Errorf("no answer within %v", answerTime)
			}
			all[i].Node, all[i].Asked, all[i].Answered = node, asked, time.Now()
		})
	}
	asking.Wait()
	for i, err := range errs {
		switch {
		case err == nil:
			reports = append(reports, all[i])
		case errors.Is(err, ErrTooOld):
			missing = append(missing, Found(Watch, "version", "not examined: %v", err).Mend("upgrade it").On(nodes[i]))
		default:
			missing = append(missing, Found(Act, "node", "not examined: %v", err).Mend("run `selfware-node doctor` on its machine").On(nodes[i]))
		}
	}
	return reports, missing
}

// Compare returns the findings of all reports, and what shows between them.
func Compare(reports []Report) (all []Finding) {
	for _, r := range reports {
		for _, f := range r.Findings {
			all = append(all, f.On(r.Node))
		}
	}
	if all = append(all, ports(reports)...); len(reports) > 1 {
		all = slices.Concat(all, clocks(reports), versions(reports), clones(reports))
	}
	return all
}

// offset bounds how far the node's clock is ahead of that of who has asked.
func (r Report) offset() (least, most time.Duration) {
	return r.Ended.Sub(r.Answered), r.Began.Sub(r.Asked)
}

// clocks compares each clock with the middle one. A slow answer widens the bounds, and so is no complaint.
func clocks(reports []Report) (all []Finding) {
	mean := func(r Report) time.Duration { least, most := r.offset(); return least/2 + most/2 }
	middle := slices.SortedStableFunc(slices.Values(reports), func(a, b Report) int { return cmp.Compare(mean(a), mean(b)) })[len(reports)/2]
	low, high := middle.offset()
	var within time.Duration
	for _, r := range reports {
		least, most := r.offset()
		within = max(within, most-low, high-least)
		skew, way := least-high, "ahead of"
		if skew < low-most {
			skew, way = low-most, "behind"
		}
		if skew > maxSkew {
			all = append(all, Found(Watch, "clock", "%v %s %s: times in logs mislead, and jobs go by the leader's", skew.Round(10*time.Millisecond), way, middle.Node).
				Mend("on both: timedatectl set-ntp true").On(r.Node))
		}
	}
	return orElse(all, Found(OK, "clock", "all within %v", within.Truncate(time.Millisecond)+time.Millisecond))
}

func orElse(all []Finding, well Finding) []Finding {
	if len(all) == 0 {
		return []Finding{well}
	}
	return all
}

var (
	numbered = regexp.MustCompile(`^v?(\d+\.\d+\.\d+)(.*)`)
	digits   = regexp.MustCompile(`\d+`)
)

// sortable writes a version so that later ones sort later; empty for one without a number, such as a commit.
func sortable(version string) string {
	m := numbered.FindStringSubmatch(version)
	if m == nil {
		return ""
	}
	if !strings.HasPrefix(m[2], "-") {
		m[1] += "~" // after its pre-releases
	}
	return digits.ReplaceAllStringFunc(m[1]+m[2], func(n string) string { return fmt.Sprintf("%020s", n) })
}

func versions(reports []Report) (all []Finding) {
	newest := slices.MaxFunc(reports, func(a, b Report) int { return cmp.Compare(sortable(a.Version), sortable(b.Version)) })
	for _, r := range reports {
		f := Found(Watch, "version", "%s, while %s has %s", r.Version, newest.Node, newest.Version).On(r.Node)
		switch {
		case r.Version == newest.Version:
		case sortable(r.Version) == "":
			all = append(all, f.Mend("install one version on all nodes"))
		default:
			all = append(all, f.Mend("it is behind: install %s there", newest.Version))
		}
	}
	return orElse(all, Found(OK, "version", "%s", newest.Version))
}

// clones finds one machine id under several running kernels. Nodes on one machine share both.
func clones(reports []Report) (all []Finding) {
	byID := make(map[string][]Report)
	for _, r := range reports {
		byID[r.Machine] = append(byID[r.Machine], r)
	}
	delete(byID, "")
	for _, id := range slices.Sorted(maps.Keys(byID)) {
		for _, r := range byID[id] {
			if first := byID[id][0]; r.Boot != first.Boot {
				all = append(all, Found(Watch, "machine-id", "the same as on %s: DHCP and journals take them for one machine", first.Node).
					Mend("rm -f /etc/machine-id /var/lib/dbus/machine-id && systemd-machine-id-setup, then reboot").On(r.Node))
			}
		}
	}
	return orElse(all, Found(OK, "machine-id", "no machine is a clone of another"))
}
