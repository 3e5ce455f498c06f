// Package simrelay runs real relays on a simnet, inside a testing/synctest bubble. A Machine is the
// control.Machine of one node, and outlives its agents. Its loopback is a network of its own, without faults.
//
// It models neither UDP nor upgrades.
package simrelay
