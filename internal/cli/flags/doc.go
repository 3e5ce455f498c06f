// Package flags has the flags, arguments and environment variables that commands of several packages share, and parses their
// values.
package flags
