// Package secrets has the command secret. It also says which children a new value restarts, and which values to replace
// after a node's keys were exposed.
package secrets
