package admin

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
)

func TestBackupPastTheLimitIsNotRead(t *testing.T) {
	path := filepath.Join(t.TempDir(), "large")
	if err := errors.Join(os.WriteFile(path, apitype.SealSnapshot(nil), 0o600), os.Truncate(path, apitype.MaxSnapshot+1)); err != nil {
		t.Fatal(err)
	}
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	_, err = openBackup(cli.NewContext(&cli.App{Reader: f}, nil, nil), "-")
	if err == nil || !strings.Contains(err.Error(), "more than 256 MiB") {
		t.Errorf("got %v", err)
	}
	if read, err := f.Seek(0, io.SeekCurrent); err != nil || read > 4096 {
		t.Errorf("%d bytes were read, %v", read, err)
	}
}
