// Package bundle collects what somebody needs who helps with a cluster, into one archive that can be sent.
//
// Nothing searches for secrets. What gets in is listed, on three levels: the files (collect.go), the fields of a
// tree file (internal/fields), and the words of free text (filter.go), since reasons and log lines quote programs, URLs
// and people. Of all else only the length stays. So a field or a message that is added later leaks nothing.
//
// A part that cannot be had in time is left out, and named in MANIFEST.
package bundle
