package bench

import (
	"fmt"
	"math"
	"strconv"
)

// Result is one line of the table: a measurement next to its floor.
type Result struct {
	Row   string `json:"row"`
	What  string `json:"what"`
	Unit  string `json:"unit"`
	Floor string `json:"floor_is,omitempty"` // what the floor does
	// Bare has the figures of the floor, Ours those of our nodes.
	Bare *Summary `json:"floor,omitempty"`
	Ours *Summary `json:"ours"`
	Goal string   `json:"goal,omitempty"`
	// Met is nil where there is no goal.
	Met *bool `json:"met,omitempty"`
	// Others are measured for comparison, and have no part in the goal.
	Others []Other `json:"others,omitempty"`

	goal goal
}

// Other is the same figure of something that is neither ours nor the floor.
type Other struct {
	Name string `json:"name"`
	*Summary
}

// judge fills in Goal and Met.
func (r *Result) judge() {
	if met, ok := r.goal.met(r.Ours, r.Bare); ok {
		r.Goal, r.Met = r.goal.text(r.Unit), &met
	}
}

// ratio returns our median divided by that of the floor; empty without a floor.
func (r *Result) ratio() string {
	if r.Bare == nil || r.Bare.Median == 0 {
		return ""
	}
	return number(r.Ours.Median/r.Bare.Median) + "×"
}

func (r *Result) verdict() string {
	switch {
	case r.Met == nil:
		return ""
	case *r.Met:
		return "yes"
	}
	return "**no**"
}

// line describes the result in one line, as progress.
func (r *Result) line() string {
	text := fmt.Sprintf("(%s) %s: median %s, p99 %s, worst %s %s", r.Row, r.What, number(r.Ours.Median), number(r.Ours.P99), number(r.Ours.Max), r.Unit)
	if r.Bare != nil {
		text += fmt.Sprintf("; floor %s, p99 %s", number(r.Bare.Median), number(r.Bare.P99))
	}
	if r.Met != nil {
		text += fmt.Sprintf("; goal %s: %s", r.Goal, map[bool]string{true: "met", false: "MISSED"}[*r.Met])
	}
	return text
}

// number formats a number with three significant digits.
func number(v float64) string {
	digits := 0
	if v != 0 {
		digits = max(0, 2-int(math.Floor(math.Log10(math.Abs(v)))))
	}
	text := strconv.FormatFloat(v, 'f', min(digits, 3), 64)
	if digits > 0 {
		for text[len(text)-1] == '0' {
			text = text[:len(text)-1]
		}
	}
	if text[len(text)-1] == '.' {
		text = text[:len(text)-1]
	}
	return text
}
