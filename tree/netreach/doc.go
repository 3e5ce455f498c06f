// Package netreach says which containers of a tree reach each other, and which reach the outside. It is pure, and is not
// meant for users' programs.
package netreach
