// Package childpath finds the full path of a child for the name that a user has typed, and compares paths.
package childpath
