// Package redact removes the values of secret variables from text that a program or a container runtime has written.
// It protects against mistakes. A program can still print a value in another encoding.
package redact
