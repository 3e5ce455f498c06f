// Package console talks to the user who runs a command. It chooses the style of the output, prints JSON, asks questions, gets
// consent to risks, shows the progress of uploads, and keeps control characters away from the terminal.
package console
