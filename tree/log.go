package tree

import "time"

// Log says where the output of a program goes, and how much of it its node keeps.
type Log struct {
	// To is "journal", "syslog", "file" or "none"; empty for the files of the node.
	To string `json:"to,omitempty"`
	// File is the path for "file".
	File string `json:"file,omitempty"`
	// Socket is where the journal or syslog listens; empty for the usual place.
	Socket string `json:"socket,omitempty"`
	// Merge makes stderr the same pipe as stdout.
	Merge bool `json:"merge,omitempty"`
	// MaxSize, Keep and MaxAge limit the log files of the node. 0 means the node's default.
	MaxSize int64         `json:"max_size,omitempty"`
	Keep    int           `json:"keep,omitempty"`
	MaxAge  time.Duration `json:"max_age,omitempty"`
}
