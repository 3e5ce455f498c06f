package restic

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/selfware/selfware/internal/syntax/repoaddress"
	"github.com/selfware/selfware/tree/message"
)

// This file reads the error output of restic. It must match text, since only newer versions have exit codes for most causes.

const (
	// maxErrorBytes is how much of restic's error output is kept.
	maxErrorBytes = 32 << 10
	// An error quotes maxQuotedLines lines each of ssh, of restic's warnings and of its final message.
	maxQuotedLines = 2
	maxQuotedLine  = 300
)

// The exit codes of restic.
const (
	exitIncomplete   = 3 // a backup lacks some files
	exitNoRepository = 10
	exitLocked       = 11
)

// failure is the error of a run of restic.
type failure struct {
	// text has no secrets. output may have some, and is only for matching.
	text, output string
	exitCode     int
}

func (f *failure) Error() string { return f.text }

// newFailure describes a run that has exited with a code. what begins the text, such as "restic backup".
func (c Client) newFailure(what, output string, exitCode int) *failure {
	f := &failure{text: what, output: output, exitCode: exitCode}
	if reason := c.quoteReason(output); reason != "" {
		f.text += ": " + reason
	} else if exitCode > 0 {
		f.text += fmt.Sprintf(" has exited with code %d", exitCode)
	}
	return f
}

const askForRepository = "Is there a repository at the following location"

var (
	stackFrame = regexp.MustCompile(`(?m)^\S+\n\t\S+:\d+$`)
	// filler is text that says nothing about the cause.
	filler = regexp.MustCompile(askForRepository + `\?\n.*|.*(signal interrupt received|context canceled|@@@@|restic\.readthedocs\.io|Please open an issue).*| returned error, retrying after [^:]*|\x1b\[\d*[A-Z]`)
)

// quoteReason returns the lines of restic's error output that explain a failure, without secrets.
func (c Client) quoteReason(output string) string {
	var ofSSH, warnings, final []string
	for line := range strings.Lines(filler.ReplaceAllString(stackFrame.ReplaceAllString(output, ""), "")) {
		rest, isFatal := strings.CutPrefix(line, "Fatal: ")
		rest, isOfSSH := strings.CutPrefix(rest, "subprocess ")
		rest = message.Clip(strings.Join(strings.Fields(c.withoutSecrets(rest)), " "), maxQuotedLine)
		switch {
		case rest == "":
		case isOfSSH:
			ofSSH = append(ofSSH, strings.Replace(rest, "ssh: ssh:", "ssh:", 1))
		case isFatal || len(final) > 0:
			final = append(final, rest)
		case !slices.Contains(warnings, rest):
			warnings = append(warnings, rest)
		}
	}
	if len(warnings) > maxQuotedLines { // the first usually has the cause, and the last the result
		warnings = []string{warnings[0], warnings[len(warnings)-1]}
	}
	return strings.Join(slices.Concat(ofSSH[max(0, len(ofSSH)-maxQuotedLines):], warnings, final[:min(len(final), maxQuotedLines)]), "; ")
}

var (
	credentialsInURL = regexp.MustCompile(`://[^/\s]*@`)
	// invalidURL matches the error of url.Parse, whose reason quotes a part of a password that has a character such as /.
	invalidURL = regexp.MustCompile(`parse "?\w[\w+]*://.*`)
)

func (c Client) withoutSecrets(text string) string {
	if password := repoaddress.Password(c.Address); password != "" {
		text = invalidURL.ReplaceAllString(text, "backup.to is not a valid URL")
		text = strings.ReplaceAll(strings.ReplaceAll(text, c.Address, repoaddress.HidePasswords(c.Address)), password, "(secret)")
	}
	text = credentialsInURL.ReplaceAllString(text, "://")
	for _, variable := range c.SecretEnv {
		_, value, _ := strings.Cut(string(variable), "=")
		for line := range strings.Lines(value) {
			if secret := strings.TrimSpace(line); secret != "" {
				text = strings.ReplaceAll(text, secret, "(secret)")
			}
		}
	}
	return strings.ToValidUTF8(text, "")
}

// resticSays reports whether err is a failure whose error output matches a pattern.
func resticSays(err error, pattern *regexp.Regexp) bool {
	f, is := errors.AsType[*failure](err)
	return is && pattern.MatchString(f.output)
}

func hasExitCode(err error, code int) bool {
	f, is := errors.AsType[*failure](err)
	return is && f.exitCode == code
}

// notFound matches how the back ends say that a file does not exist.
const notFound = `(?i:no such (file|key|bucket)|(>|file|key|bucket|object|blob|container) does(n't| not) exist|not ?found|[ (]404\b)`

var (
	lockedText    = regexp.MustCompile(`repository is already locked`)
	noSessionText = regexp.MustCompile(`unable to start the sftp session`)
	// Older versions also ask for the repository if its server refuses or cannot be reached.
	noRepositoryText = regexp.MustCompile(`(?s)unable to open config file.*` + notFound + `.*` + askForRepository)
)

func resticSaysLocked(err error) bool {
	return hasExitCode(err, exitLocked) || resticSays(err, lockedText)
}

func resticSaysNoRepository(err error) bool {
	return hasExitCode(err, exitNoRepository) || resticSays(err, noRepositoryText)
}

// errorOutput keeps the last whole lines of what is written to it, so that no secret is cut in two.
type errorOutput struct {
	// stop is called when the text matches hopeless, which may be nil. Later text is dropped.
	hopeless *regexp.Regexp
	stop     func()

	mu        sync.Mutex
	text      []byte
	isStopped bool
}

func (o *errorOutput) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.isStopped {
		return len(p), nil
	}
	o.text = append(o.text, p...)
	if o.hopeless != nil && o.hopeless.Match(o.text[:bytes.LastIndexByte(o.text, '\n')+1]) {
		o.isStopped = true
		o.stop()
	} else if excess := len(o.text) - maxErrorBytes; excess > 0 {
		_, rest, _ := bytes.Cut(o.text[excess:], []byte("\n"))
		o.text = slices.Clone(rest)
	}
	return len(p), nil
}

func (o *errorOutput) hasStopped() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.isStopped
}

// String returns the lines as plain text. With --json, newer versions wrap their final message in JSON.
func (o *errorOutput) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	var text strings.Builder
	for line := range bytes.Lines(o.text) {
		var wrapped struct{ Message string }
		if json.Unmarshal(line, &wrapped) == nil && wrapped.Message != "" {
			line = []byte(wrapped.Message + "\n")
		}
		text.Write(line)
	}
	return text.String()
}
