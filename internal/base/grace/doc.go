// Package grace passes the time that a function has left from the node that runs it to supervisor.WithGrace.
package grace
