// Package tty has the calls for a user's terminal that golang.org/x/term lacks, for Linux and macOS.
package tty
