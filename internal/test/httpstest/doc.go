// Package httpstest tests URLs on real nodes: updates, moves and upgrades under load, rollbacks on errors, certificates from
// Debian's pebble, containers, and Chromium. Run it with "make test-https", as root.
//
// The tests run in a network namespace without a way out, so they cannot reach a real CA.
package httpstest
