// Package execclient starts a command in a child through the API, and explains the failures. The commands exec and top
// share it. Package execstream then carries the input and the output.
package execclient
