// Package top is `selfware-node top`.
//
// A model holds all that is shown. Keys and answers change it, and draw turns it into lines; none of
// these has a clock or does I/O. Run owns the model and sends the requests beside it, so a node that
// hangs holds up no key.
//
// All text passes line.fit on its way out, which escapes what could control a terminal.
package top
