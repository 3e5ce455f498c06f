package spec

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

const (
	minLogSize = 1 << 10
	maxLogSize = 1 << 30
	maxLogKeep = 100
	maxLogAge  = 10 * 365 * 24 * time.Hour
)

// logDraft is the key log in the shape of the file, where the path of a log file may be given either
// inside the key to or as the key file.
type logDraft struct {
	tree.Log
	to logTarget
}

type logTarget struct{ name, file string }

var logFileTable = table[logTarget]{name: "to", doc: "A file of your choice.", entries: []entry[logTarget]{
	bind(entry[logTarget]{name: "file", required: true, field: "Log.File", examples: []any{"/var/log/api.log"},
		doc: "File to which the node appends the output. A relative path starts at `dir`. The node does not rotate it; logrotate needs no signal."},
		textKind(), "", func(t *logTarget) *string { return &t.file }),
}}

var logTable = table[logDraft]{name: "log", doc: "Where the output of a program goes.", entries: []entry[logDraft]{
	bind(entry[logDraft]{name: "to", field: "Log.To", examples: []any{"journal", map[string]any{"file": "/var/log/api.log"}},
		doc: "Sends the output to the `journal`, to `syslog`, to a file or nowhere (`none`), instead of the files that `selfware-node logs PATH` reads."},
		logTargetKind(), logTarget{}, func(l *logDraft) *logTarget { return &l.to }),
	bind(entry[logDraft]{name: "file", field: "Log.File", examples: []any{"/var/log/api.log"}, doc: "Short for `to: {file: PATH}`."},
		textKind(), "", func(l *logDraft) *string { return &l.File }),
	bind(entry[logDraft]{name: "socket", field: "Log.Socket", examples: []any{"/run/syslog.sock"},
		doc: "Unix socket of the journal or of syslog, if it is not `/run/systemd/journal/socket` or `/dev/log`."},
		textKind(), "", func(l *logDraft) *string { return &l.Socket }),
	bind(entry[logDraft]{name: "merge", field: "Log.Merge", examples: []any{true},
		doc: "Makes stderr the same pipe as stdout, as `2>&1` does. Then lines keep their order even if they are written in the same instant, and all count as stdout."},
		boolKind(), false, func(l *logDraft) *bool { return &l.Merge }),
	bind(entry[logDraft]{name: "max_size", field: "Log.MaxSize", examples: []any{"50MiB"},
		doc: "Size at which the node rotates and compresses its file of a stream, from 1KiB to 1GiB. The default is 8MiB."},
		omitZero(memoryKind()), 0, func(l *logDraft) *int64 { return &l.MaxSize }),
	bind(entry[logDraft]{name: "keep", field: "Log.Keep", examples: []any{10}, doc: "Rotated files that the node keeps of each stream. The default is 3."},
		omitZero(intKind(1, maxLogKeep)), 0, func(l *logDraft) *int { return &l.Keep }),
	bind(entry[logDraft]{name: "max_age", field: "Log.MaxAge", examples: []any{"168h", "30d"},
		doc: "The node deletes a file this long after its last line, such as `12h` or `30d`. The default is 720h (30 days). With `never`, files are deleted only for their size. A change does not restart the program."},
		logAgeKind(), 0, func(l *logDraft) *time.Duration { return &l.MaxAge }),
}}

func logEntry() entry[draft] {
	return bind(entry[draft]{name: "log", workerOnly: true, restarts: true, field: "Program.Log",
		examples: []any{map[string]any{"to": "journal"}, map[string]any{"max_size": "50MiB", "keep": 10}},
		doc:      "Where the output of the program goes, and how much of it the node keeps (docs/guides/logs.md)."},
		optionalKind(logKind()), nil, func(d *draft) **tree.Log { return &d.program.Log })
}

// logTargetKind accepts the name of a target, {file: PATH}, or the string "file:PATH".
func logTargetKind() kind[logTarget] {
	file, words := logFileTable.asKind(), []string{"journal", "syslog", "none", "file"}
	return kind[logTarget]{
		schema: map[string]any{"anyOf": []any{enumKind(words...).schema, map[string]any{"type": "string", "pattern": "^file:.+"}, file.schema}},
		read: func(r *reader, n *node) (logTarget, bool) {
			switch {
			case n.typ == mapValue:
				t, ok := file.read(r, n)
				return logTarget{"file", t.file}, ok
			case n.typ == textValue && strings.HasPrefix(n.text, "file:"):
				text, ok := readText(r, n)
				return logTarget{"file", strings.TrimSpace(strings.TrimPrefix(text, "file:"))}, ok
			case n.typ == textValue && slices.Contains(words, n.text):
				return logTarget{name: n.text}, true
			}
			r.addMustBeError(n, "journal, syslog, none or {file: PATH}", didYouMean(n.text, words))
			return logTarget{}, false
		},
		write: func(t logTarget) string {
			if t.name == "file" {
				return file.write(t)
			}
			return t.name
		},
	}
}

func logKind() kind[tree.Log] {
	k := logTable.asKind()
	return kind[tree.Log]{
		schema: k.schema,
		read: func(r *reader, n *node) (tree.Log, bool) {
			d, ok := k.read(r, n)
			ok = ok && d.checkKeys(r, n)
			d.To = d.to.name
			d.File = cmp.Or(d.to.file, d.File)
			if d.File != "" {
				d.To = "file"
			}
			return d.Log, ok
		},
		write: func(l tree.Log) string {
			d := logDraft{l, logTarget{l.To, l.File}}
			d.File = ""
			return k.write(d)
		},
	}
}

// checkKeys reports keys that conflict or have an invalid value, and returns false if there are any.
func (d *logDraft) checkKeys(r *reader, n *node) bool {
	size, sized := n.get("max_size")
	switch to := d.to.name; {
	case d.File != "" && (d.to.file != "" || to != "" && to != "file"):
		r.addError(n, "leave one of them out", "log has both to and file")
	case to == "file" && d.File == "" && d.to.file == "":
		r.addError(n, "write to: {file: /var/log/api.log}", "log does not say to which file")
	case d.Socket != "" && to != "journal" && to != "syslog":
		r.addError(n, "add to: journal or to: syslog", "log.socket is for the journal and for syslog")
	case d.Socket != "" && !path.IsAbs(d.Socket):
		r.addError(n, "such as /dev/log", "log.socket must be the absolute path of a Unix socket")
	case sized && (d.MaxSize < minLogSize || d.MaxSize > maxLogSize):
		r.addError(size.value, "such as 50MiB", "log.max_size must be from 1KiB to 1GiB")
	default:
		return true
	}
	return false
}
