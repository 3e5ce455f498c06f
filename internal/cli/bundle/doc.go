// Package bundle collects a support bundle: one archive with what somebody needs to help with a cluster,
// which is safe to send.
//
// The package does not search for secrets. Instead it has allow lists on three levels: the files
// (collect.go), the fields of a tree file (internal/treeinfo/fields), and the words of free text (filter.go).
// Free text needs a filter because reasons and log lines quote programs, URLs and people. Everything
// else is replaced by its length, so a field or message that is added later leaks nothing.
//
// A part that cannot be collected in time is left out, and is listed in MANIFEST.
package bundle
