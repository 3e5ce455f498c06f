// Package risk says what a deploy takes away or opens, so that apply can refuse or ask before the harm.
//
// [Compare] finds the risks that any two revisions of a tree show. Packages that know more, such as the files of a deploy or
// the keys of a Compose project, add their own to a [List]. Only changes are risks, so a deploy that is repeated has none.
package risk
