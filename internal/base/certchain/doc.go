// Package certchain verifies a certificate of a cluster across rotations of its CA.
//
// Each CA signs the CA that replaces it, and a node presents these certificates, the newest first. They
// all have the same subject name, so crypto/x509 would try each of them at each step, and it gives up
// after 100 attempts. This package follows them in order instead.
package certchain
