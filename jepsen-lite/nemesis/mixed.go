package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/selfware/selfware/jepsen-lite/lab"
)

// mixed injects two or three faults of different families at once. It leaves out faults that break the
// quorum by themselves, but the combination may break it.
type mixed struct{}

// Name implements Nemesis.
func (mixed) Name() string { return "mixed" }

// Line implements Nemesis.
func (mixed) Line() string { return "two or three faults of different families at once" }

// Needs implements Nemesis. Beyond this minimum, mixed uses whatever the lab supports.
func (mixed) Needs() lab.Caps { return lab.CanKill | lab.CanPause }

// mixableFamilies returns the kinds that mixed may choose in a lab with the given capabilities, by
// family.
func mixableFamilies(can lab.Caps) [][]faultKind {
	var found [][]faultKind
	for _, f := range [][]faultKind{killFaults, pauseFaults, slices.Concat(partitionFaults, slowNetworkFaults), diskFaults, clockFaults, restartFaults} {
		var able []faultKind
		for _, k := range f {
			if !k.severe && can.Has(k.needs) {
				able = append(able, k)
			}
		}
		if len(able) > 0 {
			found = append(found, able)
		}
	}
	return found
}

// Inject implements Nemesis. It skips a fault that is impossible right now or conflicts with one chosen
// before. It fails only if all faults are skipped.
func (mixed) Inject(ctx context.Context, l lab.Lab, rng *rand.Rand, _ Target) (Fault, error) {
	all := mixableFamilies(l.Can())
	rng.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	m := combinedFault{name: "mixed"}
	var drawn []Nemesis
	var errs []error
	for _, family := range all[:min(len(all), 2+rng.IntN(2))] {
		k := family[rng.IntN(len(family))]
		if _, err := Together(append(drawn, k), make([]Target, len(drawn)+1)); err != nil {
			errs = append(errs, err)
			continue
		}
		f, err := k.Inject(ctx, l, rng, Any)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		m.parts, drawn = append(m.parts, f), append(drawn, k)
	}
	if len(m.parts) == 0 {
		return nil, fmt.Errorf("cannot do any of the faults drawn: %w", errors.Join(errs...))
	}
	return m, nil
}
