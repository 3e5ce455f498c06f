// Package diskreport has the types in which a node reports its full disks, and what has filled them. Package diskusage
// fills them in, and package view turns them into problems. Nodes send them to each other as JSON, so the field names
// must not change. They are never replicated.
package diskreport
