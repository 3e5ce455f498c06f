package drbd

import (
	"bytes"
	"errors"
	"os"
	"testing"
	"time"
)

func TestSavedImageStaysForADay(t *testing.T) {
	d := Device{Dir: t.TempDir()}
	if err := errors.Join(os.WriteFile(d.imagePath(), []byte("data"), 0o600), os.Truncate(d.imagePath(), 1<<20)); err != nil {
		t.Fatal(err)
	}
	path, err := d.SaveImage(t.Context())
	if _, free := d.MeasureSpace(); err == nil && free < 1<<20 {
		t.Skip("needs free disk space above the store's reserve")
	}
	if saved, _ := os.ReadFile(path); err != nil || len(saved) != 1<<20 || !bytes.HasPrefix(saved, []byte("data")) || d.FindExpiredImage() != "" {
		t.Fatalf("%q is not a fresh copy of the image (%v)", path, err)
	}
	if err := setTimeDurably(path, time.Now().Add(-keepSavedImage-time.Minute)); err != nil || d.FindExpiredImage() != path {
		t.Errorf("the copy has not expired (%v)", err)
	}
}
