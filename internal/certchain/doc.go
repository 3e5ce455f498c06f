// Package certchain verifies a certificate of a cluster across rotations of its CA.
//
// Each CA signs the one that replaces it, and a node shows these certificates, the newest first. They all have one
// name, so crypto/x509 would try each of them at each step, and it gives up after 100 attempts. This package
// follows them in order instead.
package certchain
