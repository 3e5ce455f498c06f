package risk

import "slices"

// Risk is something that a deploy takes away or opens.
type Risk struct {
	Change string `json:"change"`
	// Remedy says how to avoid the change.
	Remedy string `json:"remedy"`
	// NeedsYes is set if the change loses data or opens something. A script is then refused without --yes.
	NeedsYes bool `json:"needs_yes,omitempty"`
}

func (r Risk) String() string { return r.Change + "; to avoid that, " + r.Remedy }

// List has each risk once.
type List []Risk

// AddHarmful adds a change that loses data or opens something.
func (l *List) AddHarmful(change, remedy string) { l.addOnce(Risk{change, remedy, true}) }

// AddMild adds a change that the next deploy can undo without harm.
func (l *List) AddMild(change, remedy string) { l.addOnce(Risk{change, remedy, false}) }

func (l *List) addOnce(r Risk) {
	if !slices.Contains(*l, r) {
		*l = append(*l, r)
	}
}

// KeepHarmful returns the risks that need --yes.
func (l List) KeepHarmful() List {
	return slices.DeleteFunc(slices.Clone(l), func(r Risk) bool { return !r.NeedsYes })
}
