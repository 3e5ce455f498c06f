package logs

import "time"

// Config says whose output a stream carries, and where it goes. The keeper stores it in JSON
// for runners of other versions, so its names stay.
type Config struct {
	// Epoch tells the runs of one log apart. A hook has that of the run that it belongs to.
	Epoch uint64 `json:",omitempty"`
	// Number is that of the run, if it has one already, as that of a job has. Otherwise the log counts.
	Number int `json:",omitempty"`
	// Source is the name of a hook, in lower case and '_'. Both of its streams go into the log under
	// that name. It is empty for the program itself.
	Source string `json:",omitempty"`
	// Since is when the process was started.
	Since time.Time `json:",omitzero"`
	Settings
}

// Settings are the key `log` of a tree file.
type Settings struct {
	To      string        `json:",omitempty"` // "journal", "syslog", "file" or "none"; "" = the files of the store
	File    string        `json:",omitempty"` // for "file"
	Socket  string        `json:",omitempty"` // of the journal or of syslog; "" = the usual one
	Merge   bool          `json:",omitempty"` // stderr is the same pipe as stdout
	MaxSize int64         `json:",omitempty"` // of a file of the store; 0 = as Open was told
	Keep    int           `json:",omitempty"` // rotated files of each source; 0 = as Open was told
	MaxAge  time.Duration `json:",omitempty"` // of a file's last line; 0 = no limit
}
