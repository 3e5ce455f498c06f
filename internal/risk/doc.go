// Package risk says what a request takes away or opens, so that the leader can refuse it before the harm.
//
// [Compare] finds the risks that any two revisions of a tree show. The leader calls it for every apply and rollback. The command
// calls it too, so that it can ask before it uploads or changes anything, and in the terms of a Compose file. Packages that know
// more, such as the files of a deploy, add their own risks to a [List]. Only changes are risks, so a repeated deploy has none.
//
// A risk has the same id wherever it was found. So a user who has accepted it in the command is not asked again.
package risk
