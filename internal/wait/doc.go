// Package wait has the two small things that most loops need: a sleep that a context can end, and a
// wake-up that never blocks.
package wait
