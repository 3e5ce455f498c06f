// Command dist makes the generated files of an installation. Both forms write to standard output, and the same
// input gives the same bytes.
//
//	dist man NAME SECTION DATE SUMMARY < PAGE   a man page, from a page of docs/reference
//	dist sbom BINARY VERSION                    the modules in a binary, as CycloneDX
package main
