// Package grantterms writes the `access add` commands that messages propose. That command replaces a whole grant, so
// advice that leaves out a flag removes a limit. All such advice therefore starts from the terms of the present grant.
package grantterms
