// Package volumeuse derives from a tree how its children use a volume: which first content each child has for it, and
// which children may write to it. The results are part of orders, so their types are in package tree.
package volumeuse
