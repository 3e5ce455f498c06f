package importer

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// service converts a unit into one child.
type service struct {
	*section // [Unit] and [Service]: some keys may be in either
	unit     *unit
	c        *child

	kind                      string // Type=
	user, group               string // empty for root
	env                       map[string]string
	lateEnv                   bool     // some variables are only known on the node
	folders                   []string // that are made before the start
	chdir                     string   // the working directory, if it is one of them
	startTimeout, stopTimeout time.Duration
}

func fromSystemd(src *source, d *draft) error {
	u, err := loadUnit(src)
	if err != nil {
		return err
	}
	if u.section("Service").peek("ExecStart") == nil {
		return errors.New("it has no ExecStart= in a section [Service], so it runs no program; import the service that does")
	}
	d.name = u.name
	for _, s := range u.section("Unit").takeAll("Description", "Documentation") {
		d.remark("%s: %s", s.Key, u.expand(s.Text, new(notes)))
	}
	if u.find(u.name+".socket") != "" {
		d.skip(u.name+".socket", noSockets)
	}
	times := u.section("Timer").takeAll("OnCalendar", "OnUnitActiveSec", "OnUnitInactiveSec")
	if len(times) == 0 {
		times = []*setting{nil}
	}
	for _, when := range times { // a job has one schedule
		if src.expanded += src.size; src.tooLarge() != nil {
			return src.tooLarge()
		}
		both := &section{settings: slices.Concat(u.section("Unit").settings, u.section("Service").settings)}
		(&service{section: both, unit: u, c: d.add(u.name), env: make(map[string]string)}).convert(when)
	}
	for _, sec := range u.sections {
		switch sec.name {
		case "Service":
			sec.skipRest(&d.children[0].notes, systemdReasons)
		case "Unit", "Install", "Timer":
			sec.skipRest(&d.notes, systemdReasons)
		default:
			sec.skipRest(&d.notes, []reason{{"*", "a service has no section [" + sec.name + "]"}})
		}
	}
	return nil
}

// convert makes a job if when is a setting of the timer.
func (v *service) convert(when *setting) {
	v.kind = v.peek("Type").text()
	v.takeIf("Type", "simple|exec|idle|oneshot|forking|notify|notify-reload")
	v.account()
	v.environment()
	v.timeouts()
	v.directories()
	v.workingDirectory()
	v.commands()
	if when != nil {
		v.schedule(when)
	} else {
		v.readiness()
	}
	v.restarts(when != nil)
	v.exitStatuses()
	v.limits()
	v.sandbox()
	v.output()
}

func (v *service) expand(text string) string { return v.unit.expand(text, &v.c.notes) }

// words splits a setting, and replaces the specifiers in each word.
func (v *service) words(s *setting) []string {
	words, ok := unitWords(s.Text)
	if !ok {
		v.c.skip(s, openQuote)
		return nil
	}
	return each(words, v.expand)
}

// takeWords returns the words of all lines of a list.
func (v *service) takeWords(keys ...string) (words []string) {
	for _, s := range v.takeAll(keys...) {
		words = append(words, v.words(s)...)
	}
	return words
}

func (v *service) timeouts() {
	limit := func(key string, otherwise time.Duration) time.Duration {
		s := v.peek("TimeoutSec", key)
		if s.text() == "" {
			return otherwise
		}
		if s.Text != "infinity" {
			if d := parseOr(v.c, s, parseSeconds, otherwise); d > 0 && d <= forever {
				return d
			}
		}
		v.c.remark("%v became %s: every wait has a limit.", s, formatDuration(forever))
		return forever
	}
	const usual = 90 * time.Second
	v.startTimeout, v.stopTimeout = limit("TimeoutStartSec", usual), limit("TimeoutStopSec", usual)
	if v.kind == "oneshot" {
		v.startTimeout = limit("TimeoutStartSec", forever)
	}
	v.take("TimeoutSec", "TimeoutStopSec")
	v.c.carry("stop_signal", v.take("KillSignal"), asSignal)
	v.c.set("grace", formatDuration(v.stopTimeout), v.peek("TimeoutSec", "TimeoutStopSec"))
	v.takeIf("KillMode", "control-group")
}

func (v *service) readiness() {
	c := v.c
	switch v.kind {
	case "notify", "notify-reload":
		c.set("probe.notify", "true", nil)
		c.set("probe.start_timeout", formatDuration(v.startTimeout), v.take("TimeoutStartSec"))
	case "forking":
		if s := v.take("PIDFile"); s != nil {
			c.set("pid_file", quote(resolve("/run", v.expand(s.Text))), s)
		} else {
			c.skip(v.peek("Type"), "there is no PIDFile=; add pid_file, or the flag that keeps the program in the foreground")
		}
	}
	if !v.takeIf("WatchdogSec", "0|infinity") {
		c.carry("liveness.heartbeat", v.take("WatchdogSec"), asSeconds)
	}
	stores, _ := parseCount(v.peek("FileDescriptorStoreMax").text())
	if s := v.peek("NotifyAccess"); stores > 0 || s.text() != "" && s.Text != "none" {
		c.set("notify", "true", s)
		v.takeIf("NotifyAccess", "all")
	}
}

func (v *service) schedule(when *setting) {
	c := v.c
	if when.Key == "OnCalendar" {
		cal, ok := parseCalendar(when.Text)
		if !ok {
			cal.cron = manual
			c.skip(when, "a cron expression cannot say this"+onlyByHand)
		}
		if cal.seconds {
			c.skip("the seconds of "+when.String(), "a cron expression has whole minutes")
		}
		c.set("schedule", quote(cal.cron), when)
		if c.set("time_zone", localZone(), nil); cal.zone != "" {
			c.set("time_zone", quote(cal.zone), when)
		}
	} else {
		c.carry("schedule", when, func(s string) (string, bool) {
			every, ok := asSeconds(s)
			return quote("every " + every), ok
		})
		c.remark("%v became a fixed interval, which does not count from the last run.", when)
	}
	if c.set("missed", "skip", nil); v.unit.section("Timer").enabled("Persistent") {
		c.set("missed", "run_once", nil)
	}
	if v.kind != "oneshot" {
		c.carry("timeout", v.take("RuntimeMaxSec"), asSeconds)
	} else if v.startTimeout != forever {
		c.set("timeout", formatDuration(v.startTimeout), v.take("TimeoutStartSec"))
	}
}

func (v *service) restarts(job bool) {
	c, s := v.c, v.take("Restart")
	switch s.text() {
	case "always":
		c.set("restart_type", "permanent", s)
	case "on-failure":
		c.set("restart_type", "transient", s)
	case "on-abnormal", "on-abort", "on-watchdog":
		c.set("restart_type", "transient", s)
		c.remark("%v became transient, which restarts after every failure; see never_restart_on.", s)
	case "on-success":
		c.set("restart_type", "permanent", s)
		c.remark("%v became permanent, which restarts after a failure too; see never_restart_on.", s)
	default:
		if s != nil && s.Text != "no" {
			c.skip(s, badValue)
		}
		c.set("restart_type", "temporary", s)
		if job {
			return
		}
		if s == nil && v.kind != "oneshot" && v.unit.section("Install").peek("WantedBy", "RequiredBy") != nil {
			c.stayDown()
		} else {
			c.remark("A temporary child runs once: it starts neither after a crash nor after a reboot.")
		}
		return
	}
	v.startLimit(job)
}

func (v *service) startLimit(job bool) {
	c := v.c
	delay := min(parseOr(c, v.take("RestartSec"), parseSeconds, 100*time.Millisecond), forever)
	c.backoff = fixed(delay)
	if most, ok := parse(c, v.take("RestartMaxDelaySec"), parseSeconds); ok && most > delay && delay >= time.Millisecond {
		c.backoff = exponential(delay, most)
	}
	c.window = parseOr(c, v.take("StartLimitIntervalSec", "StartLimitInterval"), parseSeconds, 10*time.Second)
	s := v.take("StartLimitBurst")
	burst := parseOr(c, s, parseCount, defaultRestarts)
	if s != nil && burst > 0 {
		c.set("max_restarts", fmt.Sprint(burst), s)
	}
	if !job && (burst == 0 || delay >= c.window/time.Duration(burst)) { // systemd never reaches such a limit
		c.neverGiveUp(delay)
	}
}

func (v *service) exitStatuses() {
	carry := func(key, from string) {
		if words := v.takeWords(from); len(words) > 0 {
			v.c.set(key, "["+strings.Join(each(words, exitStatus), ", ")+"]", v.peek(from))
		}
	}
	if v.c.get("restart_type") != "permanent" { // finish_on would keep it from restarting
		carry("finish_on", "SuccessExitStatus")
	}
	carry("never_restart_on", "RestartPreventExitStatus")
}

// exitStatus converts a number, a signal, or a name from the LSB or from sysexits.h.
func exitStatus(word string) string {
	const lsb = "SUCCESS FAILURE INVALIDARGUMENT NOTIMPLEMENTED NOPERMISSION NOTINSTALLED NOTCONFIGURED NOTRUNNING"
	const sysexits = "USAGE DATAERR NOINPUT NOUSER NOHOST UNAVAILABLE SOFTWARE OSERR OSFILE CANTCREAT IOERR TEMPFAIL PROTOCOL NOPERM CONFIG"
	for first, names := range map[int]string{0: lsb, 64: sysexits} {
		if i := slices.Index(strings.Fields(names), word); i >= 0 {
			return fmt.Sprint(first + i)
		}
	}
	if code, ok := asCount(word); ok {
		return code
	}
	return quote(word)
}

func (v *service) output() {
	s := v.peek("StandardOutput")
	kind, file, _ := strings.Cut(s.text(), ":")
	switch kind {
	case "journal", "syslog":
		v.c.set("log.to", kind, s)
	case "null":
		if !matches(`^(null|inherit)?$`, v.peek("StandardError").text()) {
			return // the errors are wanted
		}
		v.c.set("log.to", "none", s)
	case "file", "append":
		v.c.logTo(v.expand(file), s)
	default:
		return
	}
	v.take("StandardOutput")
	if errs := cmp.Or(v.peek("StandardError").text(), "inherit"); errs == "inherit" || errs == s.Text {
		v.take("StandardError")
	}
}
