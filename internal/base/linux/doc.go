// Package linux wraps the calls to the kernel that several packages need.
package linux
