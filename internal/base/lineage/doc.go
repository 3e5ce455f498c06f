// Package lineage distinguishes a copy of a data dir from the original.
//
// The copy and the original have the same id, key and log. But each start of a node is numbered and gets
// a random id, so from its first start on, a copy has a different list of start ids than the original. A
// cluster that knows one start can therefore tell whether that start happened on a given data dir.
package lineage
