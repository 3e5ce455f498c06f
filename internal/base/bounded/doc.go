// Package bounded reads input into memory up to a limit. Input that is too large costs no memory if its size is known, as
// for a file, and otherwise no more than the limit.
package bounded
