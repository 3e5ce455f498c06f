package importer

import (
	"fmt"
	"strings"
)

// fromProcfile converts each line so that it runs as with foreman: in a shell, in the folder of the
// file, with .env and a PORT of its own.
func fromProcfile(src *source, d *draft) error {
	port, ok := parseCount(src.readDotenv(&d.notes)["PORT"])
	if !ok {
		port = 5000
	}
	for i, line := range strings.Split(src.text, "\n") {
		if isBlankOrComment(line, "#") {
			continue
		}
		m := cachedRegexp(`^([\w.-]+)\s*:\s*(.+)$`).FindStringSubmatch(strings.TrimSpace(line))
		if m == nil {
			return fmt.Errorf("line %d is not NAME: COMMAND", i+1)
		}
		c := d.addChild(m[1])
		c.setKey("run", yamlList(shellCommand(m[2])), nil)
		c.setKey("dir", yamlQuote(src.dir), nil)
		c.setKey("env_file", yamlQuote("-.env"), nil)
		if c.id == "release" { // Heroku runs it once, before the others
			c.mustFinishFirst()
			continue
		}
		c.setEnv("PORT", fmt.Sprint(port), nil)
		c.neverGiveUp()
		port += 100
	}
	d.setDefaultUser("foreman", false)
	return nil
}
