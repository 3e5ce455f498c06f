// Package nodereport has the types in which a node reports on its machine and its children: what they use, and what
// else only that node knows. The runner, the API and the list of problems all use these types. Nothing here is replicated.
//
// Nodes of other versions read the JSON, so its names must not change.
package nodereport
