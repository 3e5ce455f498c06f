package importer

import (
	"cmp"
	"fmt"
	"os/exec"
	"os/user"
	"strings"

	"github.com/selfware/selfware/spec"
)

const (
	cronVariable = `^([A-Za-z_]\w*)\s*=\s*(.*)$`
	cronJob      = `^-?(@\w+|[\d*~]\S*(?:\s+\S+){4})\s+(.+)$`
	cronUser     = `^([A-Za-z_][\w.-]*)\s+(.+)$`
)

var cronReasons = []reason{
	{"MAILTO MAILFROM CONTENT_TYPE CONTENT_TRANSFER_ENCODING", "no mail is sent; " + nodeKeepsLog},
	{"RANDOM_DELAY START_HOURS_RANGE", "a job starts when it is due"},
}

// fromCrontab is for a file whose path does not tell whether its lines name a user. They do if all
// may, and one has the name of an account that is not also that of a program.
func fromCrontab(src *source, d *draft) error {
	named := false
	for line := range strings.Lines(src.text) {
		if job := pattern(cronJob).FindStringSubmatch(strings.TrimSpace(line)); job != nil {
			m := pattern(cronUser).FindStringSubmatch(job[2])
			if m == nil {
				return fromUserCrontab(src, d)
			}
			named = named || isAccount(m[1])
		}
	}
	if named {
		d.remark("The word before each command is read as its user. If it is none: --format user-crontab.")
		return fromSystemCrontab(src, d)
	}
	d.remark("The lines are read as having no user before the command. If they have: --format system-crontab.")
	return fromUserCrontab(src, d)
}

func isAccount(name string) bool {
	if _, err := user.Lookup(name); err != nil {
		return false
	}
	_, err := exec.LookPath(name)
	return err != nil
}

func fromSystemCrontab(src *source, d *draft) error { return (&crontab{src: src}).convert(d) }

func fromUserCrontab(src *source, d *draft) error {
	tab := crontab{src: src, owner: src.name}
	if src.name == "" || !strings.Contains(src.dir, "/spool/cron") {
		tab.owner = currentUser()
		d.remark("The file does not say whose it is: the jobs run as the user who imported it.")
	}
	return tab.convert(d)
}

// crontab is what holds for the next line of one.
type crontab struct {
	src   *source
	owner string // empty if each line names its user
	vars  section
}

func (tab *crontab) convert(d *draft) error {
	if tab.src.name == "" {
		d.name = "crontab"
	}
	d.remark("Unlike with cron, a job runs on one node of the cluster, and not while its last run goes on (see overlap).")
	for i, line := range strings.Split(tab.src.text, "\n") {
		line = strings.TrimSpace(line)
		variable, job := pattern(cronVariable).FindStringSubmatch(line), pattern(cronJob).FindStringSubmatch(line)
		switch {
		case isComment(line, "#"):
		case len(d.children) > maxPrograms:
			return errTooMany
		case len(tab.vars.settings) > maxSettings:
			return fmt.Errorf("it sets more than %d variables", maxSettings)
		case variable != nil:
			value := pattern(`^"(.*)"$|^'(.*)'$`).ReplaceAllString(variable[2], "$1$2")
			tab.vars.settings = append(tab.vars.settings, &setting{Value: spec.Value{Key: variable[1], Text: value, Line: i + 1}})
		case job == nil:
			return fmt.Errorf("line %d is neither NAME=value nor five fields of a time and a command", i+1)
		case tab.owner == "" && !matches(cronUser, job[2]):
			return fmt.Errorf("line %d has no user before its command; for the crontab of one user give --format user-crontab", i+1)
		default:
			tab.job(d, &setting{Value: spec.Value{Key: "schedule", Text: strings.Join(strings.Fields(job[1]), " "), Line: i + 1}}, job[2])
		}
	}
	tab.vars.skipRest(&d.notes, append(cronReasons, reason{"*", "no job with a schedule comes after it"}))
	return nil
}

func (tab *crontab) job(d *draft, when *setting, command string) {
	account := tab.owner
	if account == "" {
		m := pattern(cronUser).FindStringSubmatch(command)
		account, command = m[1], m[2]
	}
	c := d.add(jobName(command))
	c.set("run", list([]string{cmp.Or(tab.vars.peek("SHELL").text(), "/bin/sh"), "-c", cronScript(command)}), nil)
	if when.Text == "@reboot" {
		c.skip(when, "it runs once, when the tree starts, and not at each boot")
	} else {
		c.set("schedule", quote(when.Text), when)
		c.set("time_zone", localZone(), nil)
		c.carry("time_zone", tab.vars.take("CRON_TZ"), asText)
		c.set("missed", "skip", nil)
	}
	c.set("restart_type", "temporary", nil)
	c.set("user", quote(account), nil)
	dir, _ := home(account)
	if dir = cmp.Or(tab.vars.peek("HOME").text(), dir); dir != "" {
		c.set("dir", quote(dir), nil)
	} else {
		c.skip("the working directory", account+" has no home on this machine; set dir")
	}
	c.setEnv("LOGNAME", account, nil)
	for _, s := range tab.vars.settings {
		if s.Key != "CRON_TZ" && reasonFor(s.Key, cronReasons) == unknownKey && tab.src.insert(s.String()+s.Text) != "" {
			s.taken = true
			c.setEnv(s.Key, s.Text, s)
		}
	}
}

// cronScript applies cron's rule for %: the first one begins the input of the command, each further
// one is a line break, and \% is a percent sign.
func cronScript(command string) string {
	script, input, piped := strings.Cut(strings.NewReplacer(`\\`, `\\`, `\%`, "%", "%", "\n").Replace(command), "\n")
	if !piped {
		return script
	}
	return fmt.Sprintf("printf '%%s\\n' %s | {\n%s\n}", shellQuote(strings.TrimSuffix(input, "\n")), script)
}

// jobName finds the program that does the work in a command, behind tests and wrappers.
func jobName(command string) string {
	command = pattern(`\$\([^)]*\)|\S+ -e '[^']*'`).ReplaceAllString(command, "") // substitutions and one-liners
	for _, part := range pattern(`&&|[|;{}()]`).Split(command, -1) {
		if matches(`^\s*(if|test|\[|cd|command|sleep|\.|source|export|umask)\s`, part) {
			continue
		}
		for word := range strings.FieldsSeq(part) {
			wrapper := matches(`^(then|env|exec|nice|ionice|flock|timeout|sudo|(ba)?sh|php|python\d*|perl|ruby|node)$`, stem(word))
			if !wrapper && matches(`^[A-Za-z/.~$][\w/.-]*$`, word) && !strings.HasSuffix(word, ".lock") {
				return stem(word)
			}
		}
	}
	return "job"
}
