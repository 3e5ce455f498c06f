package importer

import (
	"regexp"
	"strings"
	"testing"

	"github.com/selfware/selfware/spec"
)

func TestUnitWithDataGetsWarning(t *testing.T) {
	for settings, folder := range map[string]string{
		"StateDirectory=notes":                                  "/var/lib/notes",
		"StateDirectory=notes\nWorkingDirectory=%S/notes/sub":   "/var/lib/notes",
		"WorkingDirectory=-/var/lib/notes/":                     "/var/lib/notes",
		"ReadWritePaths=/run/notes -/var/spool/notes":           "/var/spool/notes",
		"Environment=DATA=/var/lib/notes":                       "/var/lib/notes",
		"ExecStart=\nExecStart=/bin/app --dir=/var/lib/notes":   "/var/lib/notes",
		"ExecStart=\nExecStart=/var/lib/notes/bin/app":          "",
		"StateDirectory=notes\nStateDirectory=":                 "",
		"WorkingDirectory=/var/lib/a\nWorkingDirectory=/opt/a":  "",
		"RuntimeDirectory=a\nCacheDirectory=a\nLogsDirectory=a": "",
	} {
		result, err := Import("notes.service", []byte(smallest["systemd"]+settings), Options{Edition: 2})
		must(t, err)
		if folder == "" {
			if strings.Contains(result.Warnings+result.Text, "move_after") {
				t.Errorf("%q gets a warning: %s%s", settings, result.Warnings, result.Text)
			}
			continue
		}
		if !strings.Contains(result.Warnings, "data in "+folder+", and a move") || !strings.Contains(result.Text, "A new volume starts empty") {
			t.Errorf("%q gets no warning about %s: %s%s", settings, folder, result.Warnings, result.Text)
		}
	}
}

// TestAdviceOnDataCanBeFollowed adds the keys of the comment to the child, which has neither of them before.
func TestAdviceOnDataCanBeFollowed(t *testing.T) {
	text, before := imported(t, "notes.service", smallest["systemd"]+"StateDirectory=notes\n", Options{Edition: 2})
	for _, key := range regexp.MustCompile(`move_after: never|nodes: \[NAME\]`).FindAllString(text, -1) {
		text += "    " + key + "\n"
	}
	after, err := spec.Parse("", []byte(text))
	must(t, err)
	if before.Children[0].Stays || !after.Children[0].Stays || len(after.Children[0].Placement.Nodes) != 1 {
		t.Errorf("the keys do not pin the child:\n%s", text)
	}
}

func TestAdviceOnDataOfJobCanBeFollowed(t *testing.T) {
	text, _ := imported(t, "notes.service", smallest["systemd"]+"StateDirectory=notes\n[Timer]\nOnCalendar=daily\n", Options{Edition: 2})
	key := regexp.MustCompile(`move_after: never|needs: \{.*\}`).FindString(text)
	after, err := spec.Parse("", []byte(text+"    "+key+"\n"))
	must(t, err)
	if job := after.Children[0]; job.Job == nil || len(job.Placement.Needs) != 1 {
		t.Errorf("%q does not pin the job:\n%s", key, text)
	}
}
