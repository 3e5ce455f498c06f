// Package usage measures what a machine and the children on it use.
//
// Nothing is read until a caller asks, and a sample is reused for long enough that reading takes less
// than 1 % of a core. The values of a child come from its cgroup; values that the cgroup lacks are
// summed from /proc. A value that cannot be read is zero. No value is replicated, and no decision
// depends on one.
package usage
