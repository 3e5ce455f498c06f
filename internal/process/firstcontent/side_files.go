package firstcontent

import (
	"os"
	"regexp"
	"strings"
)

// This file is about side files, which SQLite and DuckDB keep beside a database while it is open. They replay such a file
// when they open the database, even if it belongs to another database. So a side file is copied only with its own database.

var sideSuffixes = []string{"-wal", "-shm", "-journal", ".wal"}

// hasDatabaseExtension matches the names that stand for a database even if no such file exists yet.
var hasDatabaseExtension = regexp.MustCompile(`(?i)\.(db3?|sqlite\d?|duckdb)$`).MatchString

// DatabaseOf returns the path of the database to which a side file at name would belong, or "" if name has no such suffix.
func DatabaseOf(name string) string {
	for _, suffix := range sideSuffixes {
		if database, found := strings.CutSuffix(name, suffix); found && !strings.HasSuffix(database, "/") {
			return database
		}
	}
	return ""
}

// IsStrayFile reports whether the shipped file source is the side file of a database that is not shipped with it. The database
// may then come from the image, even later through a start script.
func IsStrayFile(source string) bool {
	database := DatabaseOf(source)
	return hasDatabaseExtension(database) && !hasContent(database)
}

func hasContent(name string) bool {
	info, err := os.Lstat(name)
	return err == nil && !info.IsDir() && info.Size() > 0
}

// mustLeaveOut reports whether the shipped file source is a side file that would not lie beside its own database at target.
// A shipped database replaces the one at the target.
func mustLeaveOut(source, target string) bool {
	database := DatabaseOf(source)
	return IsStrayFile(source) || database != "" && !hasContent(database) && hasContent(DatabaseOf(target))
}
