package risk

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/view"
)

// List has each risk once.
type List []view.Risk

// AddHarmful adds a change that loses data or opens something. If the words of the change differ, it is another risk.
func (l *List) AddHarmful(code Code, change, remedy string) {
	l.AddHarmfulAbout(code, change, change, remedy)
}

// AddHarmfulAbout is AddHarmful for a risk that its subject identifies, whatever its words are.
func (l *List) AddHarmfulAbout(code Code, subject, change, remedy string) {
	l.Add(view.Risk{ID: hashOf(string(code), subject), Code: string(code), Change: change, Remedy: remedy, NeedsYes: true})
}

// AddMild adds a change that the next deploy can undo without harm.
func (l *List) AddMild(code Code, change, remedy string) {
	l.addMildAbout(code, change, change, remedy)
}

func (l *List) addMildAbout(code Code, subject, change, remedy string) {
	l.Add(view.Risk{ID: hashOf(string(code), subject), Code: string(code), Change: change, Remedy: remedy})
}

// Add adds the risks that the list lacks.
func (l *List) Add(risks ...view.Risk) {
	for _, r := range risks {
		if !l.Has(r) {
			*l = append(*l, r)
		}
	}
}

// Has reports whether the list has a risk, perhaps in other words.
func (l List) Has(r view.Risk) bool {
	return slices.ContainsFunc(l, func(other view.Risk) bool { return other.ID == r.ID })
}

// InTree returns the risks as those of one tree. Their ids then differ from those of the same changes in another tree.
func (l List) InTree(name string) List {
	l = slices.Clone(l)
	for i, r := range l {
		l[i].Tree, l[i].ID = name, hashOf(name, r.ID)
	}
	return l
}

// KeepHarmful returns the risks that need a confirmation.
func (l List) KeepHarmful() List {
	return slices.DeleteFunc(slices.Clone(l), func(r view.Risk) bool { return !r.NeedsYes })
}

// maxListed limits a refusal, and the confirmation that answers it.
const maxListed = 50

// Shorten returns a list of limited length. Its last risk stands for all that are left out.
func (l List) Shorten() List {
	if len(l) <= maxListed {
		return l
	}
	short, rest := slices.Clone(l[:maxListed-1]), l[maxListed-1:]
	short.AddHarmfulAbout(More, view.FormatConfirmation(rest), fmt.Sprintf("%d more changes lose data or open something", len(rest)),
		"read them in the plan, or make fewer changes at once")
	return short
}

func hashOf(a, b string) string {
	sum := sha256.Sum256([]byte(a + "\x00" + b))
	return hex.EncodeToString(sum[:6])
}

// IsConfirmed reports whether a value of the parameter confirm accepts a risk. view.FormatConfirmation writes that value.
func IsConfirmed(r view.Risk, confirmation string) bool {
	return strings.Contains("."+confirmation+".", "."+r.ID+".")
}
