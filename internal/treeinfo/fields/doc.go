// Package fields has one row for each field of a tree.Spec, at any depth. A row says whether a function may
// have the field, whether a support bundle shows its text, and what a scoped caller may write in it.
//
// A scoped caller has rights for one tree and runs programs as one user. Such a caller must not get more rights
// than that user has, and must not delay, displace or outrank another tree. Its tree gets only a share of what the
// cluster counts.
//
// Tests fail when a field or a key of the tree file has no row.
package fields
