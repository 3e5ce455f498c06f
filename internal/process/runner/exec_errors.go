package runner

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/textutil"
)

// This file explains why exec refused a program. The kernel returns only an error number, and that
// number is often about another file than the program, such as its interpreter.

const (
	// maxInterpreters is how deep Linux follows scripts whose interpreter is a script.
	maxInterpreters = 4
	// earlyExitTime is how soon after its start a script must exit for its #! line to be suspected.
	earlyExitTime = 10 * time.Second

	carriageReturnAdvice = `its first line ends with a carriage return (\r), as on Windows: convert the line ends, for example with dos2unix`
	// noexecReason is followed by the quoted path of the program.
	noexecReason = "its file system is mounted noexec: move "
)

// execErrorMessages has the errors of exec that are caused by the files on this node. Each message is
// used if looking at the files finds no more specific cause.
var execErrorMessages = map[syscall.Errno]string{
	syscall.ENOENT:  "%s exists, but the interpreter in its first line or its loader does not",
	syscall.ENOTDIR: "the path of the interpreter of %s leads through a file",
	syscall.ENOEXEC: "%s is not a program for this machine",
	syscall.EACCES:  "the child's user may not run %s or enter its working dir",
	syscall.ELOOP:   "the interpreter of %s leads into a loop, of links or of #! lines",
	syscall.EIO:     "%s or its loader cannot be read to the end: the file or the disk is damaged",
	syscall.ELIBBAD: "the loader of %s is damaged, or is for another architecture",
}

// explainExecError turns an error of fork or exec into a readable error about l.
func explainExecError(l *launch, err error) error {
	say := func(why string) error { return fmt.Errorf("cannot start %q: %s", l.argv[0], why) }
	number, _ := err.(syscall.Errno) // a wrapped Errno comes from the connection to the keeper, not from exec
	switch {
	case execErrorMessages[number] != "":
		return unfitError{say(cmp.Or(l.describeExecRefusal(l.path, number, 0), fmt.Sprintf(execErrorMessages[number], l.path)))}
	case number == syscall.EPERM:
		return unfitError{say("this needs rights that the node does not have: " + err.Error())}
	case number == syscall.ETXTBSY:
		return say(l.path + " is open for writing: copy a new program beside the old one, then rename it")
	case errors.Is(err, syscall.E2BIG):
		return say("arguments and environment together are too long, or one of them has more than 128 KiB")
	case errors.Is(err, syscall.EAGAIN):
		return say("the limit of processes is reached")
	case errors.Is(err, syscall.EMFILE), errors.Is(err, syscall.ENFILE):
		return say("the node has run out of file descriptors (some for each child)")
	}
	return say(err.Error())
}

// describeExecRefusal examines a program and its interpreters for the cause of errno, and returns "" if
// it finds none. It reads no file that the child's user could not run.
func (l *launch) describeExecRefusal(path string, errno syscall.Errno, depth int) string {
	if errno == syscall.EACCES {
		if why := l.describeAccessDenied(path); why != "" {
			return why
		}
	}
	head, ok := readFileHead(l.cred, path)
	if !ok || depth > maxInterpreters {
		return ""
	}
	words, script := parseShebang(head)
	switch {
	case !script && errno == syscall.ENOEXEC:
		return describeNonProgram(head)
	case !script:
		return describeMissingLoader(head)
	case len(words) == 0:
		return "its #! line names no interpreter"
	case strings.Contains(words[0], "\r"):
		return carriageReturnAdvice
	case len(words[0]) >= maxShebang-len("#!"):
		return fmt.Sprintf("its #! line is longer than the %d bytes that Linux reads", maxShebang-1)
	}
	interpreter := resolveInDir(l.dir, words[0])
	if isMissing(interpreter) {
		return fmt.Sprintf("the interpreter in its first line, %q, does not exist: install it, or correct that line", words[0])
	}
	if why := l.describeExecRefusal(interpreter, errno, depth+1); why != "" {
		return fmt.Sprintf("its interpreter %q cannot run: %s", words[0], why)
	}
	return ""
}

// describeNonProgram says what kind of file head comes from, given that it is neither a script nor a
// program for this machine.
func describeNonProgram(head []byte) string {
	begins := func(marks ...string) bool {
		return slices.ContainsFunc(marks, func(m string) bool { return bytes.HasPrefix(head, []byte(m)) })
	}
	switch {
	case len(head) == 0:
		return "the file is empty"
	case begins("\ufeff"):
		return "it begins with a byte-order mark (BOM), where #! must be: save it as UTF-8 without one"
	case textutil.IsUTF16(head):
		return "it is in UTF-16: save it as UTF-8 without a byte-order mark (BOM)"
	case begins(elfMagic):
		return cmp.Or(describeWrongArchitecture(head), "it is an ELF file that is damaged, or is no program")
	case begins("MZ"):
		return "it is a program for Windows: build it for Linux"
	case begins("\xcf\xfa\xed\xfe", "\xca\xfe\xba\xbe\x00\x00\x00\x02"):
		return "it is a program for macOS: build it for Linux"
	case begins("PK\x03\x04"):
		return "it is a zip or jar file: name the program that runs it, such as java -jar"
	case bytes.HasPrefix(bytes.TrimSpace(head), []byte("#!")):
		return "there are spaces or empty lines before its #! line: remove them"
	}
	return "it is not a program for this machine, and has no #! line: begin a script with one, such as #!/bin/sh"
}

func describeMissingLoader(head []byte) string {
	loader := elfLoaderPath(head)
	if loader == "" || !isMissing(loader) {
		return ""
	}
	return cmp.Or(describeWrongArchitecture(head),
		fmt.Sprintf("its loader (ELF interpreter) %q does not exist: it was built for another C library or distribution", textutil.Shorten(loader, maxShebang)))
}

// describeAccessDenied says what keeps the child's user from executing a file.
func (l *launch) describeAccessDenied(path string) string {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	if closed := l.describeFirstDeniedPart(l.dir); closed != "" {
		return fmt.Sprintf("the child's user may not enter its working dir: it has no execute permission for %s", closed)
	}
	if closed := l.describeFirstDeniedPart(path); closed != "" {
		return fmt.Sprintf("the child's user may not run it: it has no execute permission for %s", closed)
	}
	var mount unix.Statfs_t
	if unix.Statfs(path, &mount) == nil && mount.Flags&unix.ST_NOEXEC != 0 {
		return noexecReason + strconv.Quote(path) + " elsewhere, or mount that with exec"
	}
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return "it is not a regular file"
	}
	return ""
}

// describeFirstDeniedPart describes the first part of path for which the child's user lacks execute
// permission, or returns "" if there is none.
func (l *launch) describeFirstDeniedPart(path string) string {
	if parent := filepath.Dir(path); filepath.IsAbs(path) && parent != path {
		if closed := l.describeFirstDeniedPart(parent); closed != "" {
			return closed
		}
	}
	var st unix.Stat_t
	if unix.Stat(path, &st) != nil {
		return ""
	}
	var may bool
	switch c := l.cred; {
	case c == nil || c.Uid == 0: // the child has the permissions of this process
		may = st.Mode&0o001 != 0 || unix.Access(path, unix.X_OK) == nil || os.Getuid() == 0 && st.Mode&0o111 != 0
	default:
		may = modeAllows(c, &st, maySearch)
	}
	if may {
		return ""
	}
	return fmt.Sprintf("%q (mode %04o, owner %d:%d)", path, st.Mode&0o7777, st.Uid, st.Gid)
}

// programInfo is the part of a launch that explainExit needs.
type programInfo struct {
	path, dir, searchPath string
	cred                  *syscall.Credential
}

// explainExit finds mistakes in a #! line that exec does not notice, because they are in the argument of
// the interpreter. With such a mistake env exits with code 127, and a shell with code 2. It returns ""
// if it finds no mistake.
func (p programInfo) explainExit(code int, runTime time.Duration) string {
	if code != 2 && code != 127 || runTime > earlyExitTime {
		return ""
	}
	head, _ := readFileHead(p.cred, p.path)
	words, _ := parseShebang(head)
	switch {
	case len(words) < 2:
		return ""
	case strings.HasSuffix(words[len(words)-1], "\r"):
		return fmt.Sprintf("exit code %d: %s", code, carriageReturnAdvice)
	case code != 127 || filepath.Base(words[0]) != "env" || words[1][0] == '-':
		return ""
	case len(words) > 2:
		return "exit code 127: env takes the rest of its first line for one name: write env -S there"
	}
	if _, err := lookPath(words[1], p.searchPath, p.dir); err != nil {
		return fmt.Sprintf("exit code 127: the interpreter in its first line, %q: %v", words[1], err)
	}
	return ""
}
