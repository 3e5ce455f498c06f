// Package access decides who may do what with the API of a cluster. The replicated state (package fsm)
// holds a Grant for each person and program, and package api calls this package for every request.
//
// Only the holder of a credential stores it. The state holds just its SHA-256. A plain hash is enough,
// because a credential has 32 random bytes and cannot be guessed.
package access
