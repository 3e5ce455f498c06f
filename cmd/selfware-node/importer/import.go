package importer

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
)

const (
	// MaxFile limits the bytes of a file, together with all that it includes.
	MaxFile = 1 << 20
	// maxPrograms limits the children that are made of one file.
	maxPrograms = 1000
	// maxSettings limits the settings of one program, and its variables.
	maxSettings = 1000
)

// Options say what a file does not. All may be empty.
type Options struct {
	// Format is one of Formats.
	Format string
	// Name is that of the tree.
	Name string
	// Instance is that of a systemd template.
	Instance string
	// Env chooses one of pm2's env_NAME.
	Env string
}

// Result is a valid tree file.
type Result struct {
	Text string
	// Skipped counts the things that are not carried over.
	Skipped int
}

// format is a kind of file, with the patterns of its usual paths and of a typical line.
type format struct {
	name, path, content string
	convert             func(*source, *draft) error
}

// formats are in the order in which they are tried: the last ones have the least typical content.
var formats = []format{
	{"systemd", `\.(service|timer|socket|target|mount|path|slice)(\.in)?$`, `^\s*\[(Unit|Service|Timer)\]`, fromSystemd},
	{"supervisord", `supervisord?\.(conf|ini)$`, `^\s*\[(supervisord|include|(program|fcgi-program|eventlistener|group):.*)\]`, fromSupervisord},
	{"compose", `compose[^/]*\.ya?ml$`, `^services\s*:\s*([#{&].*)?$|"services"\s*:\s*\{`, fromCompose},
	{"pm2", `(ecosystem|pm2)[^/]*\.json5?$|\.config\.[cm]?js$`, `^apps\s*:|["'](apps|script)["']\s*:|\bapps\s*:\s*\[`, fromPM2},
	{"system-crontab", `/etc/crontab$|/cron\.d/[^/]*$|\.cron\.d$`, "", fromSystemCrontab},
	{"user-crontab", `/spool/cron/`, "", fromUserCrontab},
	{"crontab", `[/.]cron(tab)?$`, `^\s*(@[a-z]+|([\d*][\d*,/~-]*[ \t]+){3}\S+[ \t]+\S+)[ \t]+\S`, fromCrontab},
	{"procfile", `/procfile[^/]*$`, `\A(\s*(#.*|[\w-]+:.*\S.*)$)+\s*\z`, fromProcfile},
}

// Formats lists the values of Options.Format.
func Formats() (names []string) {
	for _, f := range formats {
		names = append(names, f.name)
	}
	return names
}

// Import converts data, which was read from the file path, or from standard input if that is "-".
func Import(path string, data []byte, o Options) (Result, error) {
	result, err := convert(path, data, o)
	if err != nil {
		if path == "-" {
			path = "standard input"
		}
		return Result{}, fmt.Errorf("cannot import %s: %w", printable(path), err)
	}
	return result, nil
}

func convert(path string, data []byte, o Options) (Result, error) {
	src, err := newSource(path, data, o)
	if err != nil {
		return Result{}, err
	}
	f, err := src.format()
	if err == nil {
		err = o.check(f.name)
	}
	if err != nil {
		return Result{}, err
	}
	d := &draft{name: src.treeName()}
	d.remark("Imported from %s (%s).", cmp.Or(src.name, "standard input"), f.name)
	if err := cmp.Or(f.convert(src, d), src.tooLarge()); err != nil {
		return Result{}, err
	}
	d.name = cmp.Or(o.Name, identifier(d.name))
	return d.finish()
}

func (o Options) check(format string) error {
	switch {
	case o.Name != "" && identifier(o.Name) != o.Name:
		return fmt.Errorf("%q cannot be the name of the tree; try --name %s", o.Name, identifier(o.Name))
	case o.Instance != "" && format != "systemd":
		return fmt.Errorf("--instance is for systemd, and its format is %s", format)
	case o.Env != "" && format != "pm2":
		return fmt.Errorf("--env is for pm2, and its format is %s", format)
	}
	return nil
}

// format goes by the option, else by the path, else by the content.
func (src *source) format() (format, error) {
	i := slices.Index(Formats(), src.Format)
	if i < 0 && src.name != "" {
		i = slices.IndexFunc(formats, func(f format) bool { return matches("(?i)"+f.path, filepath.Join(src.dir, src.name)) })
	}
	if i < 0 && matches(`(?m)^children\s*:`, src.text) {
		return format{}, errors.New("it is a tree file already")
	}
	if i < 0 {
		i = slices.IndexFunc(formats, func(f format) bool { return f.content != "" && matches("(?m)"+f.content, src.text) })
		if i >= 0 && formats[i].name == "procfile" && (matches(`\.(ya?ml|json)$`, src.name) || !matches(`(?m)^\w`, src.text)) {
			i = -1 // any flat map looks like one
		}
	}
	if i < 0 {
		return format{}, fmt.Errorf("its format is not recognised; give --format with one of %s", strings.Join(Formats(), ", "))
	}
	return formats[i], nil
}

// pattern compiles an expression when it is first used. Every start of the program would pay for
// variables of the package, and children are started through it.
func pattern(expr string) *regexp.Regexp {
	re, ok := patterns.Load(expr)
	if !ok {
		re, _ = patterns.LoadOrStore(expr, regexp.MustCompile(expr))
	}
	return re.(*regexp.Regexp)
}

var patterns sync.Map

func matches(expr, text string) bool { return pattern(expr).MatchString(text) }
