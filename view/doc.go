// Package view has the types in which the API says what is wrong with a cluster, and what an action would do or put at risk.
// The code that computes them is elsewhere, so that a client does not link it.
package view
