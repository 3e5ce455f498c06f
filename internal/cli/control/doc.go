// Package control has the commands that act on children where they run, such as start, stop, restart, pause, scale, run-job
// and exec.
package control
