package volumes

import (
	"io"
	"os"
	"testing"

	"github.com/selfware/selfware/internal/test/thindisk"
)

func TestExportNoticesAFailedWrite(t *testing.T) {
	disk := thindisk.Mount(t)
	write := func(w io.Writer) (err error) {
		disk.LoseWrites(func() { _, err = w.Write(make([]byte, thindisk.LargeFile)) })
		return err
	}
	if writeArchive(disk.Dir+"/named.tar", write) == nil {
		t.Error("the export to a named file has succeeded")
	}
	output, err := os.Create(disk.Dir + "/redirected.tar")
	if err != nil {
		t.Fatal(err)
	}
	defer output.Close()
	if writeAndSync(output, write) == nil {
		t.Error("the export to a redirected output has succeeded")
	}
}
