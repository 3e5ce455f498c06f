package volume

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/selfware/selfware/internal/test/seed"
)

func TestCopierHasTheChangesAfterItsEarlyPasses(t *testing.T) {
	r := seed.Rand(t)
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.writeVariety()
		copier, dir := NewCopier(filepath.Dir(c.a.data())), filepath.Join(c.a.place.Store, "copy")
		defer copier.Close()
		c.must(os.Mkdir(dir, privateMode))
		c.must(copier.CopyEarly(c.Context(), dir))
		mutate(r, c.a.data(), 20)
		c.must(copier.Finish(c.Context(), dir))
		c.expectTree("in the copy", filepath.Join(dir, dataFolder), describeTree(c.T, c.a.data()))
	})
}
