// Package top implements `selfware-node top`.
//
// A model holds everything that is shown. Key presses and answers from the node change the model, and
// model.draw turns it into lines. None of this reads a clock or does I/O. Run owns the model and sends
// requests in the background, so keys still work while a node hangs.
//
// All text passes through line.escapeAndTruncate before it is printed, which escapes characters that
// could control a terminal. Only the output of a shell is passed on unchanged.
//
// One goroutine reads the terminal for as long as Run lasts. Its input goes either to the model or to a shell, so no
// key is lost when the terminal changes hands.
package top
