// Package imagetest builds container images for tests, without Docker and without a network.
//
// [Tiny] is made from busybox, and is fast enough for "make test". [Image.With] adds files and settings to an image. A test
// gets an image as an archive from [Image.Archive], or as a folder of a store from [Image.Unpack].
//
// A function skips the test if the machine lacks a package that it needs. scripts/test-deps.sh installs them.
package imagetest
