// Package revision compares two revisions of a tree file, for the API and the dashboard.
package revision
