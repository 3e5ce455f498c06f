// Package grantterms writes the `access add` commands that messages propose. That command replaces a whole grant, so
// advice must repeat each limit. All such advice therefore starts from the terms of the present grant.
package grantterms
