// Package lazyregexp compiles regular expressions at their first use. The keeper and the helper that starts every child
// are this binary too, and should not pay for patterns that they never use.
package lazyregexp
