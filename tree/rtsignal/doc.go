// Package rtsignal converts between the numbers of real-time signals and their names, as kill -l prints
// them. The numbers are those of glibc, which reserves the kernel's first two real-time signals:
// SIGRTMIN is 34, and SIGRTMAX is 64.
package rtsignal
