package bench

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"
)

// Result is one line of the table: a measurement next to its floor.
type Result struct {
	Row   string `json:"row"`
	What  string `json:"what"`
	Unit  string `json:"unit"`
	Floor string `json:"floor_is,omitempty"` // what the floor does
	// Bare has the figures of the floor. Ours has the figures of the real nodes.
	Bare *Summary `json:"floor,omitempty"`
	Ours *Summary `json:"ours"`
	Goal string   `json:"goal,omitempty"`
	// Met is nil if there is no goal.
	Met *bool `json:"met,omitempty"`
	// Cause explains a missed goal. It is empty if the goal is met.
	Cause string `json:"cause,omitempty"`
	// Others are measured only for comparison, and do not affect the goal.
	Others []Other `json:"others,omitempty"`

	goal goal
}

// Other is the same measurement for a third alternative, such as another proxy.
type Other struct {
	Name string `json:"name"`
	*Summary
}

// evaluateGoal fills in Goal, Met and Cause.
func (r *Result) evaluateGoal() {
	if met, ok := r.goal.isMet(r.Ours, r.Bare); ok {
		r.Goal, r.Met = r.goal.format(r.Unit), &met
	}
	if r.hasMissedGoal() {
		r.Cause = r.goal.cause
	}
}

func (r *Result) hasMissedGoal() bool { return r.Met != nil && !*r.Met }

// formatRatio returns the median of Ours divided by the median of the floor, or "" if there is no floor.
func (r *Result) formatRatio() string {
	if r.Bare == nil || r.Bare.Median == 0 {
		return ""
	}
	return formatNumber(r.Ours.Median/r.Bare.Median) + "×"
}

func (r *Result) formatVerdict() string {
	switch {
	case r.Met == nil:
		return ""
	case *r.Met:
		return "yes"
	}
	return "**no**"
}

// formatProgressLine describes the result in one line.
func (r *Result) formatProgressLine() string {
	text := fmt.Sprintf("(%s) %s: median %s, p99 %s, worst %s %s", r.Row, r.What, formatNumber(r.Ours.Median), formatNumber(r.Ours.P99), formatNumber(r.Ours.Max), r.Unit)
	if r.Bare != nil {
		text += fmt.Sprintf("; floor %s, p99 %s", formatNumber(r.Bare.Median), formatNumber(r.Bare.P99))
	}
	if r.Met != nil {
		text += fmt.Sprintf("; goal %s: %s", r.Goal, map[bool]string{true: "met", false: "MISSED"}[*r.Met])
	}
	return text
}

// formatNumber formats a number with three significant digits.
func formatNumber(v float64) string {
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

// Summary has the statistics of a row's samples, all in one unit.
type Summary struct {
	N      int       `json:"n"`
	Median float64   `json:"median"`
	P99    float64   `json:"p99"`
	Min    float64   `json:"min"`
	Max    float64   `json:"max"`
	All    []float64 `json:"all"` // in the order they were taken
}

// summarize returns the statistics of samples; nil if there are none.
func summarize(all []float64) *Summary {
	if len(all) == 0 {
		return nil
	}
	sorted := slices.Sorted(slices.Values(all))
	return &Summary{
		N: len(all), Median: quantile(sorted, 50), P99: quantile(sorted, 99),
		Min: sorted[0], Max: sorted[len(sorted)-1], All: all,
	}
}

// quantile returns the smallest sample that the given percentage of the samples do not exceed.
func quantile(sorted []float64, percent int) float64 {
	return sorted[max(0, (len(sorted)*percent+99)/100-1)]
}

func toMillis(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
