// Package doctor checks what a cluster needs from its machines and its network, and says how to mend it.
//
// Each node checks its own machine (Machine) and probes the ports of the others (Prober): that is its Report.
// Whoever asks gets the reports of all nodes at once (Collect), and finds what only shows between them (Compare):
// blocked ports, clocks, versions, cloned machines. No leader takes part, and nothing is changed.
package doctor
