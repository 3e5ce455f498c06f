package importer

import (
	"cmp"
	"fmt"
	"os/exec"
	"os/user"
	"strings"

	"github.com/selfware/selfware/internal/base/cmdline"
)

const (
	cronVariable = `^([A-Za-z_]\w*)\s*=\s*(.*)$`
	cronJob      = `^-?(@every\s+\S+|@\w+|[\d*~]\S*(?:\s+\S+){4})\s+(.+)$`
	cronUser     = `^([A-Za-z_][\w.-]*)\s+(.+)$`
)

var cronReasons = []skipReason{
	{"MAILTO MAILFROM CONTENT_TYPE CONTENT_TRANSFER_ENCODING", "no mail is sent; " + nodeKeepsLog},
	{"RANDOM_DELAY START_HOURS_RANGE", "a job starts when it is due"},
}

// fromCrontab converts a crontab whose path does not show whether its lines name a user. It assumes that
// they do if the first word of every command could be a user name, and at least one of those words is an
// account and not also a program.
func fromCrontab(src *source, d *draft) error {
	named := false
	for line := range strings.Lines(src.text) {
		if job := cachedRegexp(cronJob).FindStringSubmatch(strings.TrimSpace(line)); job != nil {
			m := cachedRegexp(cronUser).FindStringSubmatch(job[2])
			if m == nil {
				return fromUserCrontab(src, d)
			}
			named = named || isAccountAndNotProgram(m[1])
		}
	}
	if named {
		d.addRemark("The word before each command is read as a user name. If that is wrong, use --format user-crontab.")
		return fromSystemCrontab(src, d)
	}
	d.addRemark("The lines are read as having no user name. If they have one, use --format system-crontab.")
	return fromUserCrontab(src, d)
}

func isAccountAndNotProgram(name string) bool {
	if _, err := user.Lookup(name); err != nil {
		return false
	}
	_, err := exec.LookPath(name)
	return err != nil
}

func fromSystemCrontab(src *source, d *draft) error { return (&crontab{src: src}).convert(d) }

func fromUserCrontab(src *source, d *draft) error {
	tab := crontab{src: src, owner: src.name}
	if src.name == "" || !matchesRegexp(`/spool/cron|/etc/crontabs$`, src.dir) {
		tab.owner = currentUser()
		d.addRemark("The file names no user, so the jobs run as %s, who imported it.", tab.owner)
	}
	return tab.convert(d)
}

// crontab holds the owner and the variables that apply to the next line of a crontab.
type crontab struct {
	src   *source
	owner string // empty if each line names its user
	vars  section
}

func (tab *crontab) convert(d *draft) error {
	if tab.src.name == "" {
		d.name = "crontab"
	}
	d.addRemark("Unlike with cron, a job runs on one node of the cluster, and does not start while its previous run is still running (see overlap).")
	if tab.src.dir == "/etc/cron.d" && !matchesRegexp(`^[\w-]*$`, tab.src.name) {
		d.addRemark("Debian's cron ignores a file in cron.d with such a name, so these jobs may not have been running.")
	}
	for i, line := range strings.Split(tab.src.text, "\n") {
		line = strings.TrimSpace(line)
		variable, job := cachedRegexp(cronVariable).FindStringSubmatch(line), cachedRegexp(cronJob).FindStringSubmatch(line)
		switch {
		case isBlankOrComment(line, "#"):
		case len(d.children) > maxPrograms:
			return errTooManyPrograms
		case len(tab.vars.settings) > maxSettings:
			return fmt.Errorf("it sets more than %d variables", maxSettings)
		case variable != nil:
			value := cachedRegexp(`^"(.*)"$|^'(.*)'$`).ReplaceAllString(variable[2], "$1$2")
			tab.vars.settings = append(tab.vars.settings, &setting{Key: variable[1], Text: value, Line: i + 1})
		case job == nil:
			return fmt.Errorf("line %d is neither NAME=value nor five fields of a time and a command", i+1)
		case beginsWithTimeField(job[2]):
			return fmt.Errorf("line %d has more than five time fields; seconds and years are not supported, so remove those fields", i+1)
		case tab.owner == "" && !matchesRegexp(cronUser, job[2]):
			return fmt.Errorf("line %d has no user before its command; for the crontab of one user give --format user-crontab", i+1)
		default:
			tab.addJob(d, &setting{Key: "schedule", Text: strings.Join(strings.Fields(job[1]), " "), Line: i + 1}, job[2])
		}
	}
	tab.vars.noteUntakenSettings(&d.notes, append(cronReasons, skipReason{"*", "no job with a schedule comes after it"}))
	return nil
}

// beginsWithTimeField reports whether the first word of a command is a field of a schedule, such as *, ?,
// 1-5 or MON-FRI. Some cron programs have further fields for seconds and years.
func beginsWithTimeField(command string) bool {
	const day = `(sun|mon|tue|wed|thu|fri|sat)`
	word := strings.Fields(command + " .")[0]
	if matchesRegexp(`^(?i)`+day+`$`, word) { // this could also be the name of a user or a program
		_, errUser := user.Lookup(word)
		_, errProgram := exec.LookPath(word)
		return errUser != nil && errProgram != nil
	}
	return matchesRegexp(`^(?i)([*?].*|\d[\d*,/~#L-]*|`+day+`([,/#-](`+day+`|\d+))+)$`, word)
}

func (tab *crontab) addJob(d *draft, when *setting, command string) {
	account := tab.owner
	if account == "" {
		m := cachedRegexp(cronUser).FindStringSubmatch(command)
		account, command = m[1], m[2]
	}
	flags := cachedRegexp(`^(-[nqs]+\s+)*`).FindString(command)
	command = command[len(flags):]
	c := d.addChild(guessJobName(command))
	if flags != "" {
		c.noteSkipped(strings.TrimSpace(flags), "no mail is sent, every run is logged, and runs never overlap")
	}
	if strings.Contains(command, `\\`) {
		c.addRemark(`As in the cron of Debian and BSD, \\ in the command became one backslash. cronie and BusyBox keep both.`)
	}
	c.setKey("run", yamlList([]string{cmp.Or(tab.vars.peekSetting("SHELL").textOrEmpty(), "/bin/sh"), "-c", cronCommandToScript(command)}), nil)
	if when.Text == "@reboot" {
		c.noteSkipped(when, "it runs once, when the tree starts, and not at each boot")
	} else {
		c.setKey("schedule", yamlQuote(strings.Replace(when.Text, "@every ", "every ", 1)), when)
		c.setKey("time_zone", localZoneYAML(), nil)
		c.setFromSetting("time_zone", tab.vars.takeSetting("CRON_TZ"), asText)
		c.setKey("missed", "skip", nil)
	}
	c.setKey("restart_type", "temporary", nil)
	c.setKey("user", yamlQuote(account), nil)
	dir, _ := lookupHomeDir(account)
	dir = cmp.Or(tab.vars.peekSetting("HOME").textOrEmpty(), dir)
	if dir != "" {
		c.setKey("dir", yamlQuote(dir), nil)
	} else {
		c.noteSkipped("the working directory", account+" has no home on this machine; set dir")
	}
	c.setEnv("LOGNAME", account, nil)
	for _, s := range tab.vars.settings {
		if s.Key != "CRON_TZ" && skipReasonFor(s.Key, cronReasons) == unknownKey && tab.src.countExpansion(s.String()+s.Text) != "" {
			s.taken = true
			c.setEnv(s.Key, s.Text, s)
		}
	}
}

// cronCommandToScript applies cron's rule for %: the first % begins the command's input, each further %
// is a line break, and \% is a percent sign. Before the input, \\ is a backslash.
func cronCommandToScript(command string) string {
	head := cachedRegexp(`^(\\.?|[^%\\])*`).FindString(command)
	script := strings.NewReplacer(`\\`, `\`, `\%`, "%").Replace(head)
	if len(head)+1 >= len(command) {
		return script
	}
	input := strings.NewReplacer(`\\`, `\\`, `\%`, "%", "%", "\n").Replace(command[len(head)+1:])
	return fmt.Sprintf("printf '%%s\\n' %s | {\n%s\n}", cmdline.Quote(strings.TrimSuffix(input, "\n")), script)
}

// guessJobName names a job after the program that does the work in its command, skipping tests and
// wrappers.
func guessJobName(command string) string {
	command = cachedRegexp(`\$\([^)]*\)|\S+ -e '[^']*'`).ReplaceAllString(command, "") // substitutions and one-liners
	for _, part := range cachedRegexp(`&&|[|;{}()]`).Split(command, -1) {
		if matchesRegexp(`^\s*(if|test|\[|cd|command|sleep|\.|source|export|umask)\s`, part) {
			continue
		}
		for word := range strings.FieldsSeq(part) {
			wrapper := matchesRegexp(`^(then|env|exec|nice|ionice|flock|timeout|sudo|(ba)?sh|php|python\d*|perl|ruby|node)$`, fileStem(word))
			if !wrapper && matchesRegexp(`^[A-Za-z/.~$][\w/.-]*$`, word) && !strings.HasSuffix(word, ".lock") {
				return fileStem(word)
			}
		}
	}
	return "job"
}
