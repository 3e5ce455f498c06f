package doctor

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	answerTimeout = 3500 * time.Millisecond
	maxSkew       = 500 * time.Millisecond
)

// Collect asks the nodes for their reports, concurrently. missing has findings for the nodes that gave
// no report.
func Collect(ctx context.Context, nodes []string, ask func(ctx context.Context, node string) (Report, error)) (reports []Report, missing []Finding) {
	if len(nodes) > MaxNodes {
		missing = append(missing, Found(Note, "node", "only %d nodes were checked, and not %s", MaxNodes, joinFirstNames(nodes[MaxNodes:])).Mend("run doctor on those nodes too"))
		nodes = nodes[:MaxNodes]
	}
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	all, errs := make([]Report, len(nodes)), make([]error, len(nodes))
	var asking sync.WaitGroup
	for i, node := range nodes {
		asking.Go(func() {
			asked := time.Now()
			all[i], errs[i] = ask(ctx, node)
			if errs[i] != nil && ctx.Err() != nil {
				errs[i] = fmt.Errorf("no answer within %v", answerTimeout)
			}
			all[i].Node, all[i].Asked, all[i].Answered = node, asked, time.Now()
		})
	}
	asking.Wait()
	for i, err := range errs {
		if err == nil {
			reports = append(reports, all[i])
		} else {
			missing = append(missing, Found(Act, "node", "not examined: %v", err).Mend("run `selfware-node doctor` on its machine").On(nodes[i]))
		}
	}
	return reports, missing
}

// Compare returns the findings of all reports, plus the findings from comparing the reports with each
// other.
func Compare(reports []Report) (all []Finding) {
	for _, r := range reports {
		for _, f := range r.Findings {
			all = append(all, f.On(r.Node))
		}
	}
	all = slices.Concat(all, comparePortProbes(reports), compareMirrorPorts(reports))
	if len(reports) > 1 {
		all = slices.Concat(all, compareClocks(reports), compareVersions(reports), findClonedMachines(reports))
	}
	return all
}

// clockOffsetBounds returns bounds for how far the node's clock is ahead of the caller's clock.
func (r Report) clockOffsetBounds() (least, most time.Duration) {
	return r.Ended.Sub(r.Answered), r.Began.Sub(r.Asked)
}

// compareClocks compares each node's clock with the median clock. A slow answer only widens the bounds,
// so it causes no finding.
func compareClocks(reports []Report) (all []Finding) {
	mean := func(r Report) time.Duration { least, most := r.clockOffsetBounds(); return least/2 + most/2 }
	middle := slices.SortedStableFunc(slices.Values(reports), func(a, b Report) int { return cmp.Compare(mean(a), mean(b)) })[len(reports)/2]
	low, high := middle.clockOffsetBounds()
	var within time.Duration
	for _, r := range reports {
		least, most := r.clockOffsetBounds()
		within = max(within, most-low, high-least)
		skew, way := least-high, "ahead of"
		if skew < low-most {
			skew, way = low-most, "behind"
		}
		if skew > maxSkew {
			all = append(all, Found(Watch, "clock", "%v %s %s: timestamps in logs will be misleading, and jobs are scheduled by the leader's clock", skew.Round(10*time.Millisecond), way, middle.Node).
				Mend("on both machines, run: timedatectl set-ntp true").On(r.Node))
		}
	}
	return findingsOrOK(all, Found(OK, "clock", "all within %v", within.Truncate(time.Millisecond)+time.Millisecond))
}

// findingsOrOK returns all, or only the finding ok if all is empty.
func findingsOrOK(all []Finding, ok Finding) []Finding {
	if len(all) == 0 {
		return []Finding{ok}
	}
	return all
}

var (
	versionPattern = regexp.MustCompile(`^v?(\d+\.\d+\.\d+)(.*)`)
	digits         = regexp.MustCompile(`\d+`)
)

// versionSortKey returns a string that sorts in the order of versions. It returns "" for a version
// without a number, such as a commit hash.
func versionSortKey(version string) string {
	m := versionPattern.FindStringSubmatch(version)
	if m == nil {
		return ""
	}
	if !strings.HasPrefix(m[2], "-") {
		m[1] += "~" // a release sorts after its pre-releases
	}
	return digits.ReplaceAllStringFunc(m[1]+m[2], func(n string) string { return fmt.Sprintf("%020s", n) })
}

func compareVersions(reports []Report) (all []Finding) {
	newest := slices.MaxFunc(reports, func(a, b Report) int { return cmp.Compare(versionSortKey(a.Version), versionSortKey(b.Version)) })
	for _, r := range reports {
		f := Found(Watch, "version", "%s, while %s has %s", r.Version, newest.Node, newest.Version).On(r.Node)
		switch {
		case r.Version == newest.Version:
		case versionSortKey(r.Version) == "":
			all = append(all, f.Mend("install one version on all nodes"))
		default:
			all = append(all, f.Mend("upgrade this node to %s", newest.Version))
		}
	}
	if len(all) == 0 && newest.Version == "" {
		return []Finding{Found(Note, "version", "not compared: the nodes were built without a version number").Mend("install a release on all nodes")}
	}
	return findingsOrOK(all, Found(OK, "version", "all nodes run %s", newest.Version))
}

// findClonedMachines finds nodes that have the same machine id but different boot ids. Nodes on the same
// machine share both ids.
func findClonedMachines(reports []Report) (all []Finding) {
	byID := make(map[string][]Report)
	for _, r := range reports {
		byID[r.Machine] = append(byID[r.Machine], r)
	}
	delete(byID, "")
	for _, id := range slices.Sorted(maps.Keys(byID)) {
		for _, r := range byID[id] {
			if first := byID[id][0]; r.Boot != first.Boot {
				all = append(all, Found(Watch, "machine-id", "the same as on %s: DHCP and the journal will treat both as one machine", first.Node).
					Mend("rm -f /etc/machine-id /var/lib/dbus/machine-id && systemd-machine-id-setup, then reboot").On(r.Node))
			}
		}
	}
	return findingsOrOK(all, Found(OK, "machine-id", "no machine is a clone of another"))
}
