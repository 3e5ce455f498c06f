// Package drbdmodel is a model of DRBD 8.4, after its source: when a device freezes, when a disk counts as up to date, and
// who updates whom after a connection. The model in package steps explores it exhaustively for one volume, and package
// simtest runs it in whole clusters.
//
// A disk has no blocks here. The model only knows whether a disk has every confirmed write. Both devices notice the loss of
// their connection at the same instant.
package drbdmodel
