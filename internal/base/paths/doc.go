// Package paths compares clean paths with slashes, of files or of children.
package paths
