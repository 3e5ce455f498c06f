// Package wait has the small things that most loops need: sleeps that a context can end, and a wake-up
// that never blocks.
package wait
