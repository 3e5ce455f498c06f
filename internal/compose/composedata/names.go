package composedata

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/lazyregexp"
	"github.com/selfware/selfware/tree"
)

// This file names the volumes. A child that gets another name starts on an empty volume, so these rules must not change.
//
// A named volume keeps its name. Any other volume is named after a service and the last part of its path there, such as
// db-data. If several volumes want one name, it goes to the volume that had it in version 0.3. The others get a name that
// has more of their path.

const maxNameLength = 32

// nameVolumes names the volumes of roots.
func (pl *planner) nameVolumes(roots []*source) {
	namesake := make(map[*source]listing)
	for _, s := range roots {
		l := slices.MinFunc(s.listed, compareNamesakes)
		namesake[s], s.volume.Service, s.volume.Target = l, l.use.service.Name, l.target
	}
	wasVolume := make(map[*source]bool)
	for _, s := range roots {
		wasVolume[s] = pl.wasVolumeInVersion03(namesake[s])
	}
	slices.SortStableFunc(roots, func(a, b *source) int {
		return cmp.Or(trueFirst(wasVolume[a], wasVolume[b]), namesake[a].use.order-namesake[b].use.order)
	})
	taken := make(map[string]bool)
	roots = slices.DeleteFunc(roots, func(s *source) bool {
		s.volume.Name = pl.keptNames[s]
		variable := tree.Volume{Name: s.volume.Name}.Variable()
		isKept := s.volume.Name != "" && !taken[variable] && !pl.mountsNamedVolume(s.volume.Name)
		taken[variable] = taken[variable] || isKept
		return isKept
	})
	for attempt := 0; len(roots) > 0; attempt++ {
		roots = slices.DeleteFunc(roots, func(s *source) bool {
			s.volume.Name = namesake[s].proposeName(attempt)
			variable := tree.Volume{Name: s.volume.Name}.Variable()
			isFree := !taken[variable]
			taken[variable] = true
			return isFree
		})
	}
}

// compareNamesakes puts first the mount after which a volume is named. The order of the services plays no part. Workers
// and backups, which are often added later, usually have a command or only read, and so change no name.
func compareNamesakes(a, b listing) int {
	hasNoCommand := func(l listing) bool { return len(l.use.service.Command.Words)+len(l.use.service.Entrypoint.Words) == 0 }
	return cmp.Or(
		trueFirst(a.isDirect, b.isDirect), trueFirst(!a.use.isBorrowed, !b.use.isBorrowed), trueFirst(a.isNamed(), b.isNamed()),
		trueFirst(!a.use.IsReadOnly, !b.use.IsReadOnly), trueFirst(a.use.hasDataTarget(), b.use.hasDataTarget()),
		trueFirst(hasNoCommand(a), hasNoCommand(b)), strings.Compare(a.use.service.Name, b.use.service.Name), strings.Compare(a.target, b.target),
	)
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

func (l listing) isNamed() bool { return l.isDirect && !l.use.IsBind && l.use.Source != "" }

func (pl *planner) wasVolumeInVersion03(l listing) bool {
	switch u := l.use; {
	case !l.isDirect || u.isBorrowed || u.source.isFile:
		return false
	case !u.IsBind:
		return true
	case pl.isInProject(u.Mount):
		return u.hasDataTarget() || !hasEntries(u.Source)
	default:
		return !u.IsReadOnly
	}
}

var notInName = lazyregexp.New(`[^\w-]+|-\W+`)

// proposeName returns the best name for attempt 0, and another name for each later attempt.
func (l listing) proposeName(attempt int) string {
	service := l.use.service.Name
	short, long := service+"-"+path.Base(l.target), service+"-"+path.Base(path.Dir(l.target))+"-"+path.Base(l.target)
	identity := service + ":" + l.target
	if l.isNamed() {
		short = path.Join(l.use.Source, l.use.Subpath)
		long, identity = short, short
	}
	clean := func(wanted string) string {
		return cmp.Or(strings.Trim(notInName().ReplaceAllString(wanted, "-"), "-"), "data")
	}
	switch {
	case attempt == 0:
		return fmt.Sprintf("%.*s", maxNameLength, clean(short))
	case attempt == 1 && len(clean(long)) <= maxNameLength:
		return clean(long)
	}
	sum := sha256.Sum256(fmt.Append(nil, identity, max(attempt, 2)))
	return fmt.Sprintf("%.25s-%x", clean(short), sum[:3])
}
