package importer

import (
	"os"
	"strings"
	"testing"
)

// otherUserUID has no account, so its name is its number.
const otherUserUID, otherUserName = 54321, "54321"

// importAs makes the imports of a test believe that the user with this id runs them.
func importAs(t *testing.T, uid int) {
	importingUID = func() int { return uid }
	t.Cleanup(func() { importingUID = os.Getuid })
}

func TestProgramWithoutUserBelongsToTheImportingUser(t *testing.T) {
	for _, format := range []string{"pm2", "procfile", "supervisord", "crontab"} {
		importAs(t, otherUserUID)
		text, s := imported(t, "-", smallest[format], Options{})
		for _, c := range s.Children {
			if c.Program.User != otherUserName {
				t.Errorf("%s runs as %q:\n%s", c.ID, c.Program.User, text)
			}
		}
		importAs(t, 0)
		if text, _ = imported(t, "-", smallest[format], Options{}); !matchesRegexp(`#.* as root`, text) {
			t.Errorf("no comment says that it runs as root:\n%s", text)
		}
	}
}

func TestProgramsOfAToolThatRootStartsStayRoot(t *testing.T) {
	importAs(t, otherUserUID)
	for path, file := range map[string]string{
		"/etc/none/a.conf": smallest["supervisord"],
		"a.conf":           smallest["supervisord"] + "[program:b]\ncommand=b\nuser=shop",
		"a.json":           `[{"script": "a"}, {"script": "b", "user": "shop"}]`,
	} {
		text, s := imported(t, path, file, Options{})
		if s.Children[0].Program.User != "" || !strings.Contains(text, "as root") {
			t.Errorf("want no user, and a comment:\n%s", text)
		}
	}
}
