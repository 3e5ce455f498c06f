// Package report visualizes a run: a timeline of lives and faults, the registers' histories as porcupine
// draws them, and a plot of request outcomes and latencies with a band for each fault. It checks
// nothing.
package report
