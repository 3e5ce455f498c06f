package folder

import (
	"os"
	"path"
	"syscall"
)

// parentCache opens the files below a root. An os.Root opens and closes every folder on the way to a file, which takes
// longer than reading a small file. Files are visited in the order of their manifest, so it is enough to keep the last
// parent open. A parentCache is not safe for concurrent use.
type parentCache struct {
	// parent is nil, or the open folder with the path dir.
	parent *os.Root
	dir    string
}

// openParent returns the folder that contains an entry of root, and the entry's name in it. The folder is valid until the
// next call.
func (c *parentCache) openParent(root *os.Root, entryPath string) (parent *os.Root, name string, err error) {
	dir, name := path.Split(entryPath)
	if dir == "" {
		return root, name, nil
	}
	if c.parent == nil || c.dir != dir {
		c.close()
		// The dot makes the call fail at once if the folder has been replaced by a named pipe.
		parent, err := root.OpenRoot(dir + ".")
		if err != nil {
			return nil, "", err
		}
		c.parent, c.dir = parent, dir
	}
	return c.parent, name, nil
}

// openFile is like root.OpenFile, but does not block if the file has been replaced by a named pipe.
func (c *parentCache) openFile(root *os.Root, entryPath string, flag int, mode os.FileMode) (*os.File, error) {
	parent, name, err := c.openParent(root, entryPath)
	if err != nil {
		return nil, err
	}
	return parent.OpenFile(name, flag|syscall.O_NONBLOCK, mode)
}

func (c *parentCache) close() {
	if c.parent != nil {
		c.parent.Close()
		c.parent = nil
	}
}
