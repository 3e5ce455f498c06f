package logs

import "time"

// Config says whose output a stream carries, and where the output goes. The keeper stores it as JSON for
// runners of other versions, so the field names must not change.
type Config struct {
	// Epoch distinguishes the runs of one log. A hook has the epoch of the run that it belongs to.
	Epoch uint64 `json:",omitempty"`
	// Number is the number of the run if it already has one, as the run of a job does. If it is 0, the
	// log assigns the next number.
	Number int `json:",omitempty"`
	// Source is the name of a hook, made of lower-case letters and '_'. Both streams of the hook are
	// logged under that name. Source is empty for the program itself.
	Source string `json:",omitempty"`
	// Since is when the process was started.
	Since time.Time `json:",omitzero"`
	Settings
}

// Settings holds the values under the key `log` of a tree file.
type Settings struct {
	To      string        `json:",omitempty"` // "journal", "syslog", "file" or "none"; "" = the files of the store
	File    string        `json:",omitempty"` // for "file"
	Socket  string        `json:",omitempty"` // path of the journal's or syslog's socket; "" = the default
	Merge   bool          `json:",omitempty"` // stderr is the same pipe as stdout
	MaxSize int64         `json:",omitempty"` // size limit of a file in the store; 0 = the value passed to Open
	Keep    int           `json:",omitempty"` // rotated files to keep for each source; 0 = the value passed to Open
	MaxAge  time.Duration `json:",omitempty"` // a file is deleted when its last line is this old; 0 = no limit
}
