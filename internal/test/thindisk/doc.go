// Package thindisk gives a test a file system whose disk can refuse writes for a while, as a full thin pool does. Linux
// accepts such a write, and fails when it saves the data in the background.
package thindisk
