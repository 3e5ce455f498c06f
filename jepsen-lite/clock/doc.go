// Package clock builds Go programs whose clocks can be skewed while they run, and skews them.
//
// The build is an ordinary one with an overlay (go build -overlay) that is generated from the installed
// Go. The overlay patches the functions with which the runtime reads the wall clock and the monotonic
// clock, and the system calls clock_gettime and timerfd_settime. They then consult one page of memory
// that is shared with the tester. This package holds no copy of Go's source: [Overlay] patches the
// installed files, and fails if they do not contain the text that it expects.
//
// # Guarantees
//
//   - All clocks are correct until a skew is written to the page.
//   - A skew takes effect the next time that the clock is read, in all threads,
//     even in a process that was stopped when the skew was set.
//   - The monotonic clock and the boot time clock have the same skew. They never go
//     back, whatever the sequence of skews.
//   - Absolute kernel timers are converted to true time when they are set. A later
//     skew moves neither such a timer nor a sleep in the kernel, so a process notices
//     a jump of the clock only when it next wakes.
//   - Reads of a skewed clock are counted.
package clock
