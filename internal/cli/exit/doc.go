// Package exit has the exit codes of selfware-node, and the errors that choose them. Errors go to stderr as "selfware-node:
// cannot X: why". If a command may or may not have been carried out, its error says so.
package exit
