// Package pty opens pseudo-terminals, for the commands of exec, and for tests and benchmarks.
package pty
