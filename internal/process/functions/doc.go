// Package functions holds the functions that a program has registered with its embedded node. Such a node runs them
// instead of processes (package internal/agent/table).
package functions
