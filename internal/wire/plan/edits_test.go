package plan

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestEditsTurnOneListIntoTheOther(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for round := range 500 {
		old, next := random.Perm(12)[:random.IntN(12)], random.Perm(12)[:random.IntN(12)]
		isSorted := round%2 == 0
		if isSorted {
			slices.Sort(old)
			slices.Sort(next)
		}
		before := slices.Clone(old)
		got, err := ApplyEdits(old, FindEdits(old, next, cmp.Compare))
		if err != nil || !slices.Equal(got, next) || !slices.Equal(old, before) {
			t.Fatalf("%v has become %v (error: %v), want %v", before, got, err, next)
		}
		changed := ListChanged(old, next, cmp.Compare)
		for n := range 12 {
			differs, isListed := slices.Contains(old, n) != slices.Contains(next, n), slices.Contains(changed, n)
			if differs && !isListed || isSorted && isListed && !differs {
				t.Fatalf("from %v to %v, the changes are %v", old, next, changed)
			}
		}
	}
}

func TestEditsThatDoNotFitAreRefused(t *testing.T) {
	for _, e := range []Edit[int]{{Keep: 3}, {Keep: 1, Drop: 2}, {Keep: -1}, {Drop: -1}} {
		if got, err := ApplyEdits([]int{1, 2}, []Edit[int]{e}); err == nil {
			t.Errorf("%+v gives %v", e, got)
		}
	}
}
