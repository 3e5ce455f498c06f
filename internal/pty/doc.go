// Package pty opens pseudo-terminals, for tests and benchmarks.
package pty
