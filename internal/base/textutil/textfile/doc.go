// Package textfile turns the bytes of a file into text. It is pure. It is not a part of package textutil, because the Go
// library imports that package and must link no other module.
package textfile
