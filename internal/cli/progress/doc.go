// Package progress shows what a command is waiting for, once the wait takes more than a second. At a
// terminal it keeps rewriting one line, and erases it at the end. Elsewhere it prints a plain line when
// the text has changed, or else once a minute.
package progress
