// Package cmdline writes the command lines that messages propose to users. A line works when it is
// pasted into a shell, whatever characters the names in it have.
package cmdline
