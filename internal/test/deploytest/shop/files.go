package main

import (
	"errors"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
)

// unfinishedPrefix begins the name of a file that is still being written.
const unfinishedPrefix = ".unfinished-"

// folder is the path of a volume.
type folder string

// handleFiles adds the routes that write and delete the files of the folder.
func (f folder) handleFiles() {
	http.HandleFunc("PUT /files/{name...}", func(w http.ResponseWriter, r *http.Request) {
		reportConflict(w, f.writeFile(r.PathValue("name"), r.Body))
	})
	http.HandleFunc("DELETE /files/{name...}", func(w http.ResponseWriter, r *http.Request) {
		reportConflict(w, os.RemoveAll(filepath.Join(string(f), r.PathValue("name"))))
	})
}

// reportConflict answers with an error, if there is one. A 5xx status would roll a deploy back.
func reportConflict(w http.ResponseWriter, err error) {
	if err != nil {
		http.Error(w, err.Error(), http.StatusConflict)
	}
}

// writeFile replaces a file in one step, so that no backup has a part of it.
func (f folder) writeFile(name string, content io.Reader) error {
	file := filepath.Join(string(f), name)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	unfinished, err := os.CreateTemp(string(f), unfinishedPrefix)
	if err != nil {
		return err
	}
	_, err = io.Copy(unfinished, content)
	if err := errors.Join(err, unfinished.Close()); err != nil {
		return err
	}
	return os.Rename(unfinished.Name(), file)
}

// readFiles returns the content of each file by its name, except for the files of the database.
func (f folder) readFiles() map[string]string {
	files, root := make(map[string]string), os.DirFS(string(f))
	_ = fs.WalkDir(root, ".", func(name string, _ fs.DirEntry, _ error) error { // the test notices missing files
		if strings.HasPrefix(name, unfinishedPrefix) || strings.HasPrefix(name, databaseName) {
			return nil
		}
		if content, err := fs.ReadFile(root, name); err == nil {
			files[name] = string(content)
		}
		return nil
	})
	return files
}
