// Package diskreport has the types in which a node reports its full disks, what has filled them, and the copies of
// volumes that an earlier node has left there. Package problems turns them into problems. Nodes send them to each other as
// JSON, so the field names must not change. They are never replicated.
package diskreport
