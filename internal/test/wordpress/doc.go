// Package wordpress writes and reads the posts and uploads of the blog in internal/test/daemontest/testdata/blog.
package wordpress
