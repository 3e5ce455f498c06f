// Package usage measures what a machine and the children on it use.
//
// Nothing is read until somebody asks, and a sample is reused for so long that reading takes less
// than 1 % of a core. The figures of a child are those of its cgroup; what that lacks is summed up
// from /proc. What cannot be read is zero. No figure is replicated, and no decision depends on one.
package usage
