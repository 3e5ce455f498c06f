// Package cgroupfs says where a cgroup appears in the file system.
//
// Selfware uses only cgroup v2. On a machine that also has cgroup v1, runc repeats the path of a container's cgroup in
// each v1 hierarchy. This package finds those copies, so that they can be removed with the cgroup.
package cgroupfs
