package fileio

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/textutil/textfile"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/progress"
)

// WaitForToken reads a token from a file, and waits if another node has yet to write the file.
func WaitForToken(ctx context.Context, path string, timeout time.Duration, printNotice func(string)) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	defer progress.Begin(ctx, "the token in "+path).End()
	said := false
	for {
		data, err := os.ReadFile(path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", fmt.Errorf("cannot read the token: %w", err)
		}
		text, decodeErr := textfile.Decode(data)
		if decodeErr != nil {
			return "", fmt.Errorf("cannot read the token in %s: %w", path, decodeErr)
		}
		if token := strings.TrimSpace(text); token != "" {
			return token, nil
		}
		if !said && timeout > 0 {
			printNotice(fmt.Sprintf("waiting up to %v for the token in %s", timeout, path))
			said = true
		}
		if !wait.Sleep(ctx, 200*time.Millisecond) {
			return "", missingTokenError(path, err == nil, timeout)
		}
	}
}

// missingTokenError returns the error for a token file that has no token after the timeout.
func missingTokenError(path string, fileExists bool, timeout time.Duration) error {
	problem := "does not exist"
	switch {
	case fileExists && timeout > 0:
		problem = fmt.Sprintf("is still empty after %v", timeout)
	case fileExists:
		problem = "is empty"
	case timeout > 0:
		problem = fmt.Sprintf("did not appear within %v", timeout)
	}
	return fmt.Errorf("cannot read the token: %s %s; run `selfware-node token` on a node of the cluster, and save its output in that file", path, problem)
}
