// Package fileio reads and writes the files that a command line names. Reads have a limit, and a file is written completely
// or not at all.
package fileio
