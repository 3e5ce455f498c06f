// Package lastoutput quotes the end of a program's output, for the report of a failed deploy or a failed start.
//
// A quote has a few lines, without colors or control characters, so it is safe to print in a terminal.
package lastoutput
