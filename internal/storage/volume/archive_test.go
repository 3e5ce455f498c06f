package volume

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/wire/plan"
)

// archiveOf returns an archive with these entries. Files are filled with random bytes.
func archiveOf(headers ...tar.Header) []byte {
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, h := range headers {
		h.Mode = 0o644
		_ = w.WriteHeader(&h)
		_, _ = w.Write(randomBytes(1, int(h.Size)))
	}
	w.Close()
	return out.Bytes()
}

func gzipped(data []byte) []byte {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, _ = w.Write(data)
	w.Close()
	return out.Bytes()
}

func (c *testCluster) sendArchive(n *testNode, generation uint64, archive []byte) error {
	return Import(c.Context(), n.client("leader"), "http://store", generation, bytes.NewReader(archive))
}

func (c *testCluster) export() (io.ReadCloser, error) {
	return Export(c.Context(), c.home.client("leader"), "http://store", pgdata, c.volume.Generation, 0)
}

func TestExportAndImportKeepEverything(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.writeVariety()
		c.write("large", randomBytes(2, 2<<20))       // more than the buffers hold, so the export lasts until it is read
		c.must(os.Chmod(c.path("base/table"), 0o750)) // an import does not keep its setuid bit
		want := describeTree(c.T, c.a.data())
		stream, err := c.export()
		c.must(err)
		c.expectFinding(c.check(c.a), Busy)
		archive, err := io.ReadAll(stream)
		c.must(errors.Join(err, stream.Close()))
		c.must(c.check(c.a))
		for _, archive := range [][]byte{archive, gzipped(archive)} { // the second replaces the first
			sent, generation := make(chan error), c.last+1
			go func() { sent <- c.sendArchive(c.b, generation, archive) }()
			c.pass(time.Second) // the archive arrives before the plan
			c.begin(plan.Import, c.b)
			c.must(<-sent)
			c.b.cutPower()
			c.publish()
			c.complete()
			c.expectTree("after the import", c.b.data(), want)
			c.expectSparse("sparse")
		}
	})
}

func TestImportRefusesBadArchives(t *testing.T) {
	outside := t.TempDir()
	file := tar.Header{Name: "file", Size: 1024}
	link := tar.Header{Name: "link", Typeflag: tar.TypeSymlink, Linkname: outside}
	good := archiveOf(file)
	zipped := gzipped(good)
	for name, test := range map[string]struct {
		archive []byte
		says    string
	}{
		"empty":               {nil, "is empty"},
		"no entries":          {archiveOf(), "no entries"},
		"not tar":             {bytes.Repeat([]byte("text"), 500), "not a tar archive"},
		"cut in a file":       {good[:1000], "truncated"},
		"cut between entries": {good[:512+1024], "truncated"},
		"cut gzip":            {zipped[:len(zipped)-4], "end of the archive"},
		"two archives":        {bytes.Repeat(good, 2), "more data"},
		"parent":              {archiveOf(tar.Header{Name: "a/../../file"}), "must be relative"},
		"absolute":            {archiveOf(tar.Header{Name: outside + "/file"}), "must be relative"},
		"through a link":      {archiveOf(link, tar.Header{Name: "link/file"}), "not a folder"},
		"folder over a link":  {archiveOf(link, tar.Header{Name: "link/", Typeflag: tar.TypeDir}), "not a folder"},
		"link over a folder":  {archiveOf(tar.Header{Name: "link/file"}, link), "a folder has the same name"},
		"hard link out":       {archiveOf(tar.Header{Name: "h", Typeflag: tar.TypeLink, Linkname: "../stamp"}), "must be relative"},
		"hard link via link":  {archiveOf(link, tar.Header{Name: "h", Typeflag: tar.TypeLink, Linkname: "link/x"}), "not in a folder"},
		"too large":           {archiveOf(tar.Header{Name: "large", Size: 1 << 20}), "not enough disk space"},
	} {
		t.Run(name, func(t *testing.T) {
			runCluster(t, func(c *testCluster) {
				c.create(c.a)
				want := describeTree(c.T, c.a.data())
				c.a.set(func() { c.a.free = 10000 })
				c.begin(plan.Import, c.a)
				err := c.sendArchive(c.a, c.last, test.archive)
				if r := c.await(); !errors.As(err, new(refusal)) || err.Error() != r.Failed || !strings.Contains(r.Failed, test.says) {
					c.Errorf("Import returned %v and the report is %+v, want %q", err, r, test.says)
				}
				c.abort()
				c.must(c.check(c.a))
				c.expectTree("after the refusal", c.a.data(), want)
				if left := append(listNames(outside), listNames(c.a.place.incomingRoot())...); len(left) > 0 {
					c.Errorf("the import left %q", left)
				}
			})
		})
	}
}

func TestImportLeavesOutDevicesAndImpliesFolders(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.begin(plan.Import, c.a)
		file, link := tar.Header{Name: "a/b/file", Size: 3, Uid: 999}, tar.Header{Name: "link", Typeflag: tar.TypeLink, Linkname: "null", Uid: 999}
		c.must(c.sendArchive(c.a, c.last, archiveOf(tar.Header{Name: "null", Typeflag: tar.TypeChar}, link, file, file)))
		c.complete()
		info, err := os.Stat(c.a.data())
		c.must(err)
		if got := describeTree(c.T, c.a.data()); len(got) != 4 || info.Mode().Perm() != 0o700 || os.Geteuid() == 0 && statOf(info).Uid != 999 {
			c.Errorf("the volume is %q", got)
		}
	})
}

func TestImportWaitsForTheUserOfTheOldCopy(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.a.set(func() { c.a.inUse = true })
		c.begin(plan.Import, c.a)
		sent := make(chan error)
		go func() { sent <- c.sendArchive(c.a, c.last, archiveOf(tar.Header{Name: "file"})) }()
		c.pass(10 * time.Second)
		if c.report().Ready {
			c.Error("the import is ready while a process uses the old copy")
		}
		c.a.set(func() { c.a.inUse = false })
		c.must(<-sent)
		c.expectFinding(c.check(c.a), Busy)
		c.abort()
		c.must(c.check(c.a))
	})
}

func TestImportEndsWithoutItsArchive(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.begin(plan.Import, c.a)
		c.pass(archiveTimeout)
		if r := c.await(); !strings.Contains(r.Failed, "did not arrive") {
			c.Errorf("the report is %+v", r)
		}
		c.begin(plan.Import, c.a)
		stalled, feed := io.Pipe()
		defer feed.Close()
		sent := make(chan error)
		go func() { sent <- Import(c.Context(), c.a.client("leader"), "http://store", c.last, stalled) }()
		_, _ = feed.Write(archiveOf(tar.Header{Name: "file", Size: 1 << 20})[:100000])
		c.abort()
		if err := <-sent; err == nil || !c.a.m.Report().Empty {
			c.Errorf("after the abort, Import returned %v and the report is %+v", err, c.a.m.Report())
		}
	})
}

func TestExportFails(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		expect := func(err error, says string) {
			c.Helper()
			if err == nil || !strings.Contains(err.Error(), says) {
				c.Errorf("the error is %v, want %q", err, says)
			}
		}
		_, err := Export(c.Context(), c.a.client("worker"), "http://store", pgdata, 1, 0)
		expect(err, "a worker node may not")
		_, err = Export(c.Context(), c.a.client("leader"), "http://store", pgdata, 2, 0)
		expect(err, "older copy")
		_, err = Export(c.Context(), c.a.client("leader"), "http://store", "../pgdata", 1, 0)
		expect(err, "not the name of a volume")
		c.a.set(func() { c.a.inUse = true })
		_, err = c.export()
		expect(err, "a process uses")
		c.a.set(func() { c.a.inUse = false })
		for says, fault := range map[string]func(){
			`cannot export "second"`: func() { c.must(os.Remove(c.path("second"))) },
			"broke":                  c.a.restart,
		} {
			c.write("first", randomBytes(1, 2<<20))
			c.write("second", nil)
			stream, err := c.export()
			c.must(err)
			fault()
			_, err = io.Copy(io.Discard, stream)
			expect(errors.Join(err, stream.Close()), says)
			c.must(c.check(c.a))
		}
	})
}
