// Command dist generates the man pages and the software bill of materials of an installation. Both
// subcommands write to standard output, and the same input always gives the same bytes.
//
//	dist man NAME SECTION DATE SUMMARY < PAGE   a man page, from a page of docs/reference
//	dist sbom BINARY VERSION                    the modules in a binary, as CycloneDX
package main
