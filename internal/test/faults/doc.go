// Package faults has the names and signals of faults that several packages of jepsen-lite must agree on: the nemesis that
// injects a fault, the witness that acts it out, and the checker that judges it.
package faults
