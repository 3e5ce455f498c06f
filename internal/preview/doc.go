// Package preview says what an operator's action would do, by carrying it out on a copy of the state. It is pure.
package preview
