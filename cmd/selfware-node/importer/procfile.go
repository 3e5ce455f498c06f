package importer

import (
	"fmt"
	"strings"
	"time"
)

// fromProcfile runs each line as foreman does: in a shell, in the folder of the file, with .env and
// a PORT of its own.
func fromProcfile(src *source, d *draft) error {
	port, ok := parseCount(src.dotenv(&d.notes)["PORT"])
	if !ok {
		port = 5000
	}
	for i, line := range strings.Split(src.text, "\n") {
		if isComment(line, "#") {
			continue
		}
		m := pattern(`^([\w.-]+)\s*:\s*(.+)$`).FindStringSubmatch(strings.TrimSpace(line))
		if m == nil {
			return fmt.Errorf("line %d is not NAME: COMMAND", i+1)
		}
		c := d.add(m[1])
		c.set("run", list(inShell(m[2])), nil)
		c.set("dir", quote(src.dir), nil)
		c.set("env_file", quote("-.env"), nil)
		if c.id == "release" { // Heroku runs it once, before the others
			c.finishFirst()
			continue
		}
		c.setEnv("PORT", fmt.Sprint(port), nil)
		c.neverGiveUp(time.Minute)
		port += 100
	}
	return nil
}
