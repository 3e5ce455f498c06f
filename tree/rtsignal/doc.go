// Package rtsignal has the names of the real-time signals, as kill -l prints them. The numbers are
// those of glibc, which keeps the kernel's first two for itself: SIGRTMIN is 34, SIGRTMAX is 64.
package rtsignal
