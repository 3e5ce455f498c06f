// Package poll lets a test wait until a condition holds. All waits have the same generous deadline, so
// a busy machine makes a test slower but does not make it fail. The package imports nothing of the
// product, so the tests of any package can use it.
package poll
