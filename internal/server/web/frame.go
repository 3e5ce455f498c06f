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
	"github.com/selfware/selfware/internal/base/site"
)

// beat is how often a page is computed while the state changes. Otherwise it is computed once a second,
// to update ages and usage. All streams are synchronized, so they share the cached list of problems.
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

// frame holds the newest rendering of a page, for all viewers who see the same content.
type frame struct {
	frameKey
	source Source
	began  time.Time // the first beat
	url    *url.URL
	users  int // under the lock of the Dashboard

	log         fetchCache[[]LogLine]
	usage       fetchCache[usageHistory]
	traffic     fetchCache[[]site.Traffic]
	volumes     fetchCache[map[string]volumeReport]
	whyStarting fetchCache[string]
	revisions   specCache[[]revisionDiff]
	treeFile    specCache[treeFile]

	mu   sync.Mutex
	beat int64
	last *rendering
}

// rendering is a page at one moment. It is immutable.
type rendering struct {
	Status     int
	Title, Now string
	Blocks     []block // the top line first

	index  uint64 // of the state
	serial int
	// change returns the stream message for viewers who have the previous rendering.
	change func() []byte
}

func (d *Dashboard) acquireFrame(u *url.URL, who Viewer) *frame {
	key := frameKey{u.RequestURI(), access.Rights{Role: min(who.Rights.Role, access.Operate), Tree: who.Rights.Tree}, who.LooksOnly}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.frames[key] == nil {
		d.frames[key] = &frame{frameKey: key, source: d.source, began: d.began, url: u, last: &rendering{}}
	}
	d.frames[key].users++
	return d.frames[key]
}

func (d *Dashboard) releaseFrame(f *frame) {
	d.mu.Lock()
	f.users--
	last := f.users == 0
	if last {
		delete(d.frames, f.frameKey)
	}
	d.mu.Unlock()
	if last {
		f.log.fetcher.Wait()
		f.whyStarting.fetcher.Wait()
		f.usage.fetcher.Wait()
		f.traffic.fetcher.Wait()
		f.volumes.fetcher.Wait()
	}
}

// currentRendering returns the page as of the current beat.
func (f *frame) currentRendering(ctx context.Context) *rendering {
	f.mu.Lock()
	defer f.mu.Unlock()
	before, first := f.beat, f.last.serial == 0
	f.beat = int64(time.Since(f.began) / beat)
	if f.beat == before && !first {
		return f.last
	}
	m, same := f.source.Moment(), false
	m.Machine.View(func(v fsm.View) { same = v.Index() == f.last.index })
	if same && f.beat/beatsPerSecond == before/beatsPerSecond && !first {
		return f.last
	}
	next, had := f.buildPage(ctx, m), f.last.Blocks
	for i := range next.Blocks {
		b := &next.Blocks[i]
		if old := blockByID(had, b.ID); old.ID != "" && reflect.DeepEqual(old.Data, b.Data) {
			b.HTML = old.HTML
		} else {
			b.HTML = renderTemplate(b.ID, b.Data)
		}
	}
	next.serial = f.last.serial + 1
	next.change = sync.OnceValue(func() []byte { return next.encodeUpdate(f.uri, had) })
	f.last = next
	return next
}

func blockByID(blocks []block, id string) block {
	if i := slices.IndexFunc(blocks, func(b block) bool { return b.ID == id }); i >= 0 {
		return blocks[i]
	}
	return block{}
}
