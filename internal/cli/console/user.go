package console

import (
	"fmt"
	"os"
	"os/user"
)

// UserName returns the name of the user who runs the command, or else the user's id.
func UserName() string {
	if u, err := user.Current(); err == nil && u.Username != "" {
		return u.Username
	}
	return fmt.Sprintf("uid %d", os.Getuid())
}
