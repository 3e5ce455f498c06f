// Package twins recognizes the services of a Compose project that may be copies of each other, such as the members of
// an etcd cluster. Twins have the same image, and each has volumes of its own.
//
// Two unrelated databases look the same, so twins only prefer different nodes, and all advice about them is conditional.
package twins
