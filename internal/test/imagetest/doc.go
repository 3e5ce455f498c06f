// Package imagetest builds container images for tests, without Docker and without a network.
//
// [Tiny] is made from busybox, and is fast enough for "make test". [Nginx], [Redis], [Postgres] and [Python] are for the long
// suites. They are made from the Debian packages on this machine, and share their first layer. Their large layers are kept
// in selfware-imagetest in the user's cache folder, which may be deleted at any time between tests.
//
// [Image.With] adds files and settings to an image. A test gets an image as an archive from [Image.Archive], as a folder of a
// store from [Image.Unpack], or from a registry with [Serve].
//
// A function skips the test if the machine lacks a package that it needs. scripts/test-deps.sh installs them.
package imagetest
