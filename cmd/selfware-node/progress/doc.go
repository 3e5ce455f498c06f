// Package progress tells what a command waits for, once that takes more than a second: at a terminal in one line
// that is written again and again and erased at the end, elsewhere in a plain line every few seconds.
package progress
