package plan

import (
	"errors"
	"slices"
)

// This file describes how one list of volumes differs from another, so that a change of one volume is a small message, and little
// work for a store.

// Edit is one step from a list to its next version: keep some elements, drop some, and insert others.
type Edit[Element comparable] struct {
	Keep   int       `cbor:"keep,omitempty"`
	Drop   int       `cbor:"drop,omitempty"`
	Insert []Element `cbor:"insert,omitempty"`
}

// FindEdits returns the edits that turn old into next. What follows the last edit is kept. The edits are correct for any lists,
// and are the shortest if both lists are sorted by compare.
func FindEdits[Element comparable](old, next []Element, compare func(a, b Element) int) (edits []Edit[Element]) {
	if len(old) > 0 && len(old) == len(next) && &old[0] == &next[0] {
		return nil
	}
	kept := 0
	for len(old)+len(next) > 0 {
		if len(old) > 0 && len(next) > 0 && old[0] == next[0] {
			old, next, kept = old[1:], next[1:], kept+1
			continue
		}
		if kept > 0 || len(edits) == 0 {
			edits, kept = append(edits, Edit[Element]{Keep: kept}), 0
		}
		e := &edits[len(edits)-1]
		if len(next) == 0 || len(old) > 0 && compare(old[0], next[0]) <= 0 {
			old, e.Drop = old[1:], e.Drop+1
		} else {
			next, e.Insert = next[1:], append(e.Insert, next[0])
		}
	}
	return edits
}

// ApplyEdits returns the list that FindEdits was given as next. It does not change old, and returns it if there are no edits.
func ApplyEdits[Element comparable](old []Element, edits []Edit[Element]) ([]Element, error) {
	if len(edits) == 0 {
		return old, nil
	}
	var parts [][]Element
	for _, e := range edits {
		if e.Keep < 0 || e.Drop < 0 || e.Drop > len(old)-e.Keep {
			return nil, errors.New("the changes do not fit the list")
		}
		parts, old = append(parts, old[:e.Keep], e.Insert), old[e.Keep+e.Drop:]
	}
	return slices.Concat(append(parts, old)...), nil
}

// ListChanged returns the elements that only one of two lists has. It may return others too, unless both are sorted by compare.
func ListChanged[Element comparable](old, next []Element, compare func(a, b Element) int) (changed []Element) {
	for _, e := range FindEdits(old, next, compare) {
		changed = append(append(changed, old[e.Keep:e.Keep+e.Drop]...), e.Insert...)
		old = old[e.Keep+e.Drop:]
	}
	return changed
}
