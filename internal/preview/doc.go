// Package preview turns an operator's action into a command, and says what the command would do by carrying it out on a copy of
// the state. The real request takes its command from here too, so it does what the preview showed. The package is pure.
package preview
