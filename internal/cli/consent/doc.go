// Package consent asks the user about the risks of a command, and confirms them to the leader.
//
// A person is asked, a script needs --yes, and --safe refuses. Each risk is shown once, whether the command has found it beforehand
// or the leader has refused the request for it.
package consent
