// Package problems says what is wrong with a cluster, why, and what to do about it. It is pure, so the
// terminal, the dashboard and the alerts show the same list, even for a simulated or a past state.
package problems
