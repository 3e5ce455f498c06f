package deploytest

import (
	"fmt"
	"slices"
	"sync"
)

// ledger has the uploads that the site has confirmed, and that the team has not given up.
type ledger struct {
	// uploading is locked during an upload, and guards isOpen and count.
	uploading sync.Mutex
	isOpen    bool
	count     int

	mu        sync.Mutex
	confirmed []string
}

// setOpen says whether visitors upload. It waits for an upload that is under way.
func (l *ledger) setOpen(isOpen bool) {
	l.uploading.Lock()
	defer l.uploading.Unlock()
	l.isOpen = isOpen
}

// addUpload sends an upload if the ledger is open. Every other upload goes into a subfolder.
func (l *ledger) addUpload(send func(name string) error) {
	l.uploading.Lock()
	defer l.uploading.Unlock()
	if !l.isOpen {
		return
	}
	l.count++
	name := fmt.Sprint(l.count)
	if l.count%2 == 1 {
		name = "avatars/" + name
	}
	if send(name) != nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.confirmed = append(l.confirmed, name)
}

func (l *ledger) listConfirmed() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.confirmed)
}

// keepOnly gives up all other uploads, and closes the ledger.
func (l *ledger) keepOnly(kept []string) {
	l.setOpen(false)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.confirmed = intersect(l.confirmed, kept)
}

func intersect(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(name string) bool { return !slices.Contains(b, name) })
}

// requireUploads judges whether the process that has served a page reads these uploads.
func (j *judge) requireUploads(p page, uploads []string) {
	if len(uploads) == 0 {
		return
	}
	isRead := func(name string) bool { return slices.Contains(p.Uploads, name) }
	missing := slices.DeleteFunc(slices.Clone(uploads), isRead)
	j.require(uploadsStay, len(missing) == 0,
		fmt.Sprintf("web %s cannot read %d of %d uploads, such as %v",
			p.Process, len(missing), len(uploads), missing[:min(len(missing), 4)]))
}
