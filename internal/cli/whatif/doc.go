// Package whatif has the commands that show what failures would do to a tree: explain, policy and simulate.
package whatif
