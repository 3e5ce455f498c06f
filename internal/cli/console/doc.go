// Package console talks to the user who runs a command. It chooses the style of the output, prints JSON, asks questions, and
// keeps control characters away from the terminal.
package console
