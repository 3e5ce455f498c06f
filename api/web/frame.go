package web

import (
	"context"
	"net/url"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
)

// beat is how often a page is computed while the state changes; otherwise it is once a second, for
// ages and figures. All streams keep the same beat, and so share the list of problems.
const (
	beatsPerSecond = 3
	beat           = time.Second / beatsPerSecond
)

// frameKey is all that the content of a page depends on, besides its Source.
type frameKey struct {
	uri       string
	rights    access.Rights
	looksOnly string
}

// frame holds the newest rendering of a page for all who see it alike.
type frame struct {
	frameKey
	source Source
	began  time.Time // the first beat
	url    *url.URL
	users  int // under the lock of the Dashboard
	log    logCache

	mu   sync.Mutex
	beat int64
	last *rendering
}

// rendering is a page at one moment. It does not change.
type rendering struct {
	Status     int
	Title, Now string
	Blocks     []block // the top line first

	index  uint64 // of the state
	serial int
	// change is the message for those who have the rendering before.
	change func() []byte
}

func (d *Dashboard) open(u *url.URL, who Viewer) *frame {
	key := frameKey{u.RequestURI(), access.Rights{Role: min(who.Rights.Role, access.Operate), Tree: who.Rights.Tree}, who.LooksOnly}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.frames[key] == nil {
		d.frames[key] = &frame{frameKey: key, source: d.source, began: d.began, url: u, last: &rendering{}}
	}
	d.frames[key].users++
	return d.frames[key]
}

func (d *Dashboard) close(f *frame) {
	d.mu.Lock()
	f.users--
	last := f.users == 0
	if last {
		delete(d.frames, f.frameKey)
	}
	if d.mu.Unlock(); last {
		f.log.reader.Wait()
	}
}

// latest returns the page as of this beat.
func (f *frame) latest(ctx context.Context) *rendering {
	f.mu.Lock()
	defer f.mu.Unlock()
	before, first := f.beat, f.last.serial == 0
	if f.beat = int64(time.Since(f.began) / beat); f.beat == before && !first {
		return f.last
	}
	m, same := f.source.Moment(), false
	m.Machine.View(func(v fsm.View) { same = v.Index() == f.last.index })
	if same && f.beat/beatsPerSecond == before/beatsPerSecond && !first {
		return f.last
	}
	next, had := f.compose(ctx, m), f.last.Blocks
	for i := range next.Blocks {
		b := &next.Blocks[i]
		if old := blockByID(had, b.ID); old.ID != "" && reflect.DeepEqual(old.Data, b.Data) {
			b.HTML = old.HTML
		} else {
			b.HTML = render(b.ID, b.Data)
		}
	}
	next.serial = f.last.serial + 1
	next.change = sync.OnceValue(func() []byte { return next.message(f.uri, had) })
	f.last = next
	return next
}

func blockByID(blocks []block, id string) block {
	if i := slices.IndexFunc(blocks, func(b block) bool { return b.ID == id }); i >= 0 {
		return blocks[i]
	}
	return block{}
}
