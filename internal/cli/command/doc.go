// Package command has the type with which a command of selfware-node is declared. The parser of arguments, help, completion
// and the reference page all read that declaration.
package command
