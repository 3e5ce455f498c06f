package applynote

import (
	"cmp"
	"slices"
	"strings"
)

// Code says what a note is about. Codes are values of the API, so they never change.
type Code string

// The codes of notes.
const (
	Refusal       Code = "refusal"        // the apply will be refused
	Encrypted     Code = "encrypted"      // the caller may not compare encrypted values
	Defaults      Code = "edition"        // the tree gets today's defaults
	Change        Code = "change"         // why a change has its effect
	Scale         Code = "scale"          // a size that an operator has set
	Labels        Code = "labels"         // a child must leave a node that lacks its labels
	Trust         Code = "trust"          // secrets, volumes or backups are kept off untrusted worker nodes
	After         Code = "after"          // the tree will wait for another tree
	Ports         Code = "ports"          // a port is missing, moves, closes, or has an unsuitable number
	Networks      Code = "networks"       // containers will no longer reach something
	PlainPassword Code = "plain_password" // a URL asks for a password without HTTPS
	Hosts         Code = "hosts"          // a new host is shared, or gets certificates
	Volumes       Code = "volumes"        // volumes are created, mirrored or no longer used
	NoBackup      Code = "no_backup"      // volumes have no backup
	KeptRun       Code = "kept_run"       // a run on a lost node will end
	Pause         Code = "pause"          // a URL or a published port pauses during the update
	ExclusiveJob  Code = "exclusive_job"  // a long outage will end the runs of a job
	Schedule      Code = "schedule"       // when a job or a backup is next due
)

// Note is one note of a plan or an apply.
type Note struct {
	Code        Code   `json:"code" doc:"What the note is about. Later versions may add codes" example:"no_backup"`
	Text        string `json:"text" doc:"The note as notes or message has it"`
	Path        string `json:"path,omitempty" doc:"For the code pause: the child that stops"`
	ComposeText string `json:"compose_text,omitempty" doc:"The note for the user of a Compose file, if its advice differs"`
}

// WithCode returns a note for each text.
func WithCode(code Code, texts ...string) (notes []Note) {
	for _, text := range texts {
		notes = append(notes, Note{Code: code, Text: text})
	}
	return notes
}

// Texts returns the text of each note.
func Texts(notes []Note) (texts []string) {
	for _, n := range notes {
		texts = append(texts, n.Text)
	}
	return texts
}

// TextForCompose returns the text of the note for the user of a Compose file.
func (n Note) TextForCompose() string { return cmp.Or(n.ComposeText, n.Text) }

// separator returns what comes before the note in the message of an apply.
func (n Note) separator() string {
	if n.Code == NoBackup {
		return "\n  "
	}
	return "; "
}

// AppendToMessage adds notes to the message of an apply.
func AppendToMessage(message string, notes []Note) string {
	for _, n := range notes {
		message += n.separator() + n.Text
	}
	return message
}

// EditMessage replaces each of the notes in the message of an apply by the result of edit. An empty result removes the note.
func EditMessage(message string, notes []Note, edit func(Note) string) string {
	for _, n := range notes {
		replacement := edit(n)
		if replacement != "" {
			replacement = n.separator() + replacement
		}
		message = strings.Replace(message, n.separator()+n.Text, replacement, 1)
	}
	return message
}

// EditTexts is like EditMessage for the texts in a plan. It keeps a text that none of the notes has.
func EditTexts(texts []string, notes []Note, edit func(Note) string) (edited []string) {
	for _, text := range texts {
		if i := slices.IndexFunc(notes, func(n Note) bool { return n.Text == text }); i >= 0 {
			text = edit(notes[i])
		}
		if text != "" {
			edited = append(edited, text)
		}
	}
	return edited
}
