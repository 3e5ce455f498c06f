package proxy

import (
	"math/bits"
	"net/http"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/site"
)

// This file counts the answers for each page, so that a broken page shows among many that work.

const (
	// maxPages limits the pages of a run or a URL, and maxReportedPages those of a report.
	maxPages         = 64
	maxReportedPages = 2048
	maxSamplePath    = 128
	// A full table drops the least requested of evictionChoices pages.
	evictionChoices = 4
)

// visitedPage is the page that a request asks for.
type visitedPage struct {
	id           site.Page
	method, path string
}

func newVisitedPage(to *route, method, path string) visitedPage {
	return visitedPage{site.PageOf(to.key, method, path), method, path}
}

type pageTable map[site.Page]*pageTraffic

type pageTraffic struct {
	site.PageTraffic
	// failures has a bit for each of the last answers, and lateAnswers likewise. The lowest bit is for the latest answer.
	failures    uint64
	lateAnswers uint32
}

func (t pageTable) getOrAddPage(id site.Page) *pageTraffic {
	p := t[id]
	if p != nil {
		return p
	}
	if len(t) < maxPages {
		p = new(pageTraffic)
	} else {
		p = t.findRarePage()
		delete(t, p.Page)
	}
	*p = pageTraffic{Page: id}
	t[id] = p
	return p
}

func (t pageTable) findRarePage() (rarest *pageTraffic) {
	left := evictionChoices
	for _, p := range t {
		if rarest == nil || p.Requests < rarest.Requests {
			rarest = p
		}
		left--
		if left == 0 {
			break
		}
	}
	return rarest
}

func (t pageTable) addAnswer(to *route, page visitedPage, o site.Outcome, took time.Duration) {
	if o.Status == http.StatusNotFound && t[page.id] == nil { // a scanner must not displace the pages that exist
		return
	}
	p, one := t.getOrAddPage(page.id), site.CountOne(o.HasFailed())
	p.Counts = p.Plus(one)
	p.failures = p.failures<<1 | uint64(one.Errors)
	p.lateAnswers <<= 1
	switch {
	case o.Status >= http.StatusBadRequest || o.Status < http.StatusOK:
	case took >= site.HangTime/2:
		p.lateAnswers |= 1
	case p.Path == "" && page.method == http.MethodGet && len(page.path) <= maxSamplePath:
		p.Key, p.Path = to.key, strings.Clone(strings.ToValidUTF8(page.path, ""))
	}
}

// isQuick reports whether the page can be requested, and has lately been answered well within site.HangTime. p may be nil.
func (p *pageTraffic) isQuick() bool { return p != nil && p.Path != "" && p.lateAnswers == 0 }

func (p *pageTraffic) describePage() site.PageTraffic {
	out := p.PageTraffic
	out.Latest = site.Counts{Requests: min(p.Requests, 64), Errors: int64(bits.OnesCount64(p.failures))}
	if inRow := int64(bits.TrailingZeros64(^p.failures)); inRow > 1 { // the page has begun to fail, whatever it did before
		out.Latest = site.Counts{Requests: inRow, Errors: inRow}
	}
	return out
}
