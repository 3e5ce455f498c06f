// Package colors removes colors from the output of programs, for the places that quote it to people. There an escape
// character would be shown as its code, which makes the text hard to read.
//
// Only the sequences that set the color or the style of text are removed. The caller must still escape other control
// characters.
package colors
