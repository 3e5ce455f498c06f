// Package heldport explains the failure of a program that tries to listen on a port on which its node listens. The mistake
// is natural, because `ports: {http: 8100}` means the program's own port with an image, and the node's port without one.
package heldport
