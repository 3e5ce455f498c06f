// Package web is the dashboard: pages that are functions of a state and of what the nodes report.
// A [Source] gives both, so the same pages show a running cluster, a simulated and a past one.
//
// A page is a list of blocks, each a template with its data. The first answer has all blocks and can be
// read without scripts. A stream then sends the blocks that change. Viewers with the same rights share
// the work for a page, and nothing is computed or parsed while there are no viewers.
//
// The package does not authenticate anyone. Its caller identifies the [Viewer], and the Source of a node
// reads logs and carries out actions through the API, as that viewer.
package web
