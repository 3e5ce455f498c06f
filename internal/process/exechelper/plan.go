package exechelper

import (
	"errors"
	"strconv"
	"syscall"
)

// Plan says what the helper does before it executes the program.
type Plan struct {
	Parent int      // pid of the keeper; the helper exits if that is no longer its parent
	Path   string   // of the program
	Dir    string   // "" = do not change the directory
	Stored int      // how many stored descriptors the child gets
	OwnPID []string // variables to set to the pid of the process

	JoinCgroup bool // the keeper could not fork the helper into its cgroup
	Processes  int  // the limit to write to the cgroup; 0 = none
	Limits     []Limit
	Umask      *int
	ReadOnly   string // a folder to mount read-only
	Cred       *syscall.Credential

	Capabilities *uint64 // a bit mask; nil = those of the user
	NoNewPrivs   bool
	LimitWrites  bool     // the program may change only Writes and a few devices
	Writes       []string // files and folders
}

// Limit holds the arguments of setrlimit(2).
type Limit struct {
	Resource   int
	Soft, Hard uint64
}

// StatusFD returns the descriptor on which the helper reports why it failed. It is closed by exec. The next
// descriptor holds the environment of the program, with a zero byte after each entry.
func (p *Plan) StatusFD() int { return 3 + p.Stored }

// Encode returns the plan as one argument, which is a list of key="value" or key=number. Each is followed by a
// space. The helper is always the same binary as the agent, so the format may change between releases.
func (p *Plan) Encode() string {
	var out []byte
	text := func(key string, values ...string) {
		for _, value := range values {
			out = append(out, key+"="+strconv.Quote(value)+" "...)
		}
	}
	number := func(key string, value uint64) { out = append(out, key+"="+strconv.FormatUint(value, 10)+" "...) }
	flag := func(key string, set bool) {
		if set {
			number(key, 1)
		}
	}
	number("stored", uint64(p.Stored))
	number("parent", uint64(p.Parent))
	text("path", p.Path)
	text("dir", p.Dir)
	text("own_pid", p.OwnPID...)
	flag("join_cgroup", p.JoinCgroup)
	number("processes", uint64(p.Processes))
	for _, l := range p.Limits {
		number("limit", uint64(l.Resource))
		number("soft", l.Soft)
		number("hard", l.Hard)
	}
	if p.Umask != nil {
		number("umask", uint64(*p.Umask))
	}
	text("read_only", p.ReadOnly)
	if p.Cred != nil {
		number("uid", uint64(p.Cred.Uid))
		number("gid", uint64(p.Cred.Gid))
		for _, group := range p.Cred.Groups {
			number("group", uint64(group))
		}
	}
	if p.Capabilities != nil {
		number("capabilities", *p.Capabilities)
	}
	flag("no_new_privs", p.NoNewPrivs)
	flag("limit_writes", p.LimitWrites)
	text("writes", p.Writes...)
	return string(out)
}

// decode reads the result of Encode into p.
func (p *Plan) decode(encoded string) error {
	for encoded != "" {
		key, rest := cutAt(encoded, '=')
		var known bool
		if quoted, err := strconv.QuotedPrefix(rest); err == nil {
			value, err := strconv.Unquote(quoted)
			known = err == nil && p.setText(key, value)
			_, encoded = cutAt(rest[len(quoted):], ' ')
		} else {
			var digits string
			digits, encoded = cutAt(rest, ' ')
			value, err := strconv.ParseUint(digits, 10, 64)
			known = err == nil && p.setNumber(key, value)
		}
		if !known {
			return errors.New("unexpected " + strconv.Quote(key))
		}
	}
	return nil
}

// setText sets the field for key, and reports whether there is such a field.
func (p *Plan) setText(key, value string) bool {
	switch key {
	case "path":
		p.Path = value
	case "dir":
		p.Dir = value
	case "own_pid":
		p.OwnPID = append(p.OwnPID, value)
	case "read_only":
		p.ReadOnly = value
	case "writes":
		p.Writes = append(p.Writes, value)
	default:
		return false
	}
	return true
}

// setNumber sets the field for key, and reports whether there is such a field.
func (p *Plan) setNumber(key string, value uint64) bool {
	switch {
	case key == "stored":
		p.Stored = int(value)
	case key == "parent":
		p.Parent = int(value)
	case key == "join_cgroup":
		p.JoinCgroup = true
	case key == "processes":
		p.Processes = int(value)
	case key == "limit":
		p.Limits = append(p.Limits, Limit{Resource: int(value)})
	case key == "soft" && p.Limits != nil:
		p.Limits[len(p.Limits)-1].Soft = value
	case key == "hard" && p.Limits != nil:
		p.Limits[len(p.Limits)-1].Hard = value
	case key == "umask":
		p.Umask = new(int(value))
	case key == "uid":
		p.Cred = &syscall.Credential{Uid: uint32(value)}
	case key == "gid" && p.Cred != nil:
		p.Cred.Gid = uint32(value)
	case key == "group" && p.Cred != nil:
		p.Cred.Groups = append(p.Cred.Groups, uint32(value))
	case key == "capabilities":
		p.Capabilities = new(value)
	case key == "no_new_privs":
		p.NoNewPrivs = true
	case key == "limit_writes":
		p.LimitWrites = true
	default:
		return false
	}
	return true
}

// cutAt is like strings.Cut, which this package must not import.
func cutAt(s string, separator byte) (before, after string) {
	for i := range len(s) {
		if s[i] == separator {
			return s[:i], s[i+1:]
		}
	}
	return s, ""
}
