package textutil

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Count returns a number with its noun, such as "1 child" or "3 children".
func Count(n int, singular, plural string) string {
	if n == 1 {
		return "1 " + singular
	}
	return strconv.Itoa(n) + " " + plural
}

// AndList returns "a", "a and b" or "a, b and c".
func AndList(names []string) string {
	last := len(names) - 1
	if last <= 0 {
		return strings.Join(names, "")
	}
	return strings.Join(names[:last], ", ") + " and " + names[last]
}

// JoinClauses joins the clauses that are not empty with semicolons.
func JoinClauses(clauses ...string) string {
	var joined string
	for _, clause := range clauses {
		if joined != "" && clause != "" {
			joined += "; "
		}
		joined += clause
	}
	return joined
}

// Shorten cuts text after maxChars characters, and marks the cut with "…".
func Shorten(text string, maxChars int) string {
	if start := fmt.Sprintf("%.*s", maxChars, text); len(start) < len(text) {
		return start + "…"
	}
	return text
}

// Duration formats d like Duration.String, but without trailing zero units: "5m", not "5m0s".
func Duration(d time.Duration) string {
	text := d.String()
	if strings.HasSuffix(text, "m0s") {
		text = strings.TrimSuffix(text, "0s")
	}
	if strings.HasSuffix(text, "h0m") {
		text = strings.TrimSuffix(text, "0m")
	}
	return text
}

// EditDistance returns how many typing mistakes turn a into b. A mistake is one byte added, left out
// or replaced, or two neighbouring bytes swapped.
func EditDistance(a, b string) int {
	var twoAbove []int
	above := make([]int, len(b)+1)
	for j := range above {
		above[j] = j
	}
	for i := range len(a) {
		row := make([]int, len(b)+1)
		row[0] = i + 1
		for j := range len(b) {
			cost := 1
			if a[i] == b[j] {
				cost = 0
			}
			row[j+1] = min(above[j+1]+1, row[j]+1, above[j]+cost)
			if i > 0 && j > 0 && a[i] == b[j-1] && a[i-1] == b[j] {
				row[j+1] = min(row[j+1], twoAbove[j-1]+1)
			}
		}
		twoAbove, above = above, row
	}
	return above[len(b)]
}
