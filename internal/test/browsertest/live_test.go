package browsertest

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp/kb"

	"github.com/selfware/selfware/internal/server/web"
	"github.com/selfware/selfware/internal/test/webtest"
	"github.com/selfware/selfware/tree"
)

// site serves pages, and counts.
type site struct {
	*httptest.Server
	requests, streams atomic.Int32
	down              atomic.Bool
}

func serve(t *testing.T, c *cluster) *site {
	s, pages := new(site), web.New(c).For(webtest.Operator)
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case s.down.Load():
			w.WriteHeader(http.StatusBadGateway)
			return
		case r.URL.Path == web.LivePath:
			s.streams.Add(1)
			defer s.streams.Add(-1)
		default:
			s.requests.Add(1)
		}
		pages.ServeHTTP(w, r)
	}))
	s.URL = strings.Replace(s.URL, "127.0.0.1", plainHost, 1)
	t.Cleanup(func() { _ = s.Config.Close(); s.Close() })
	return s
}

func TestFiveTabsShareOneStream(t *testing.T) {
	c := webtest.New(t, nil, webtest.Shop, webtest.Pay)
	s := serve(t, c)
	var tabs []*tab
	for _, page := range []string{"", "t/pay", "c/shop/store", "time", ""} {
		tabs = append(tabs, newTab(t, laptop).open(s.URL+"/ui/"+page))
	}
	allShow := func(text string) {
		for _, b := range tabs {
			b.shows("[role=status]", text)
		}
		tabs[0].until("one stream", func() bool { return s.streams.Load() == 1 })
	}
	c.BadConfig()
	allShow("1 critical")
	if got := s.requests.Load(); got != 3+4 {
		t.Errorf("%d requests; want three for the first screen, and one for each other", got)
	}
	tabs[0].close() // it has the stream
	tabs = tabs[1:]
	c.Leak()
	allShow("1 warning")
}

func TestNothingMovesUnderFocusOrSelection(t *testing.T) {
	c := webtest.New(t, nil, webtest.Shop, webtest.Pay)
	c.Leak()
	s := serve(t, c)
	b := newTab(t, laptop).open(s.URL + "/ui/")
	const place = `document.activeElement.innerText + document.activeElement.getBoundingClientRect().top`
	b.press("j")
	before := b.eval(place)
	c.BadConfig()
	if b.shows("#problems li:last-child", "pay has stopped"); b.eval(place) != before || !strings.HasPrefix(before, "shop/web/api") {
		t.Errorf("the focus was on %s, and is on %s", before, b.eval(place))
	}
	b.tabTo("Full timeline")
	b.shows("#problems li:first-child", "pay has stopped")

	b.open(s.URL + "/ui/c/shop/web/api").tabTo("Search")
	b.eval(`document.querySelector('[name=q]').value = 'half a wo', getSelection().selectAllChildren(document.querySelector('.log li:not(.event) span'))`)
	for range 40 {
		c.Write("shop/web/api", "a newer line")
	}
	for _, age := range []string{"state for 10 min", "state for 20 min", "state for 30 min"} {
		c.Pass(10 * time.Minute)
		b.shows("#head", age)
	}
	b.await(`String(getSelection()) === 'listening on :8080' && !document.querySelector('.log').innerText.includes('a newer line')`)
	b.eval(`getSelection().empty()`)
	b.shows(".log", "a newer line")
	b.await(`document.querySelector('[name=q]').value === 'half a wo'`)
}

func TestAPageSaysThatItsNodeIsGone(t *testing.T) {
	s := serve(t, webtest.New(t, nil, webtest.Pay))
	b := newTab(t, laptop).open(s.URL + "/ui/t/pay")
	s.down.Store(true)
	s.CloseClientConnections()
	b.shows("#cut", "as of 02:21:00")
	b.await(`!document.querySelector('.button').checkVisibility({visibilityProperty: true})`)
	s.down.Store(false)
	b.await(`document.querySelector('#cut').hidden && document.title.startsWith('●')`)
}

func TestAHiddenTabLetsGoOfTheStream(t *testing.T) {
	s := serve(t, webtest.New(t, nil, webtest.Pay))
	b := newTab(t, laptop).open(s.URL + "/ui/")
	for _, hidden := range []string{"false", "true", "false"} {
		b.eval(`Object.defineProperty(document, 'hidden', {value: ` + hidden + `, configurable: true}).dispatchEvent(new Event('visibilitychange'))`)
		b.until("a stream unless hidden: "+hidden, func() bool { return (s.streams.Load() == 0) == (hidden == "true") })
	}
}

func TestKeysAndDialogs(t *testing.T) {
	c := webtest.New(t, nil, webtest.Shop)
	b, before := newTab(t, laptop).open(serve(t, c).URL+"/ui/"), c.Status("shop/store")
	b.press("?")
	b.shows("dialog", "No key changes anything")
	b.press(kb.Escape + "/")
	b.shows("dialog", "Find")
	b.press("stor")
	b.shows("#found li:only-child", "shop/store")
	b.press(kb.ArrowDown + kb.Enter)
	b.shows("h1", "shop/store runs")

	b.ask("Restart")
	b.tabTo("Reason")
	b.press("this means no" + kb.Enter)
	b.await(`!document.querySelector('dialog').open && document.activeElement.innerText === 'Restart…'`)
	if c.Pass(time.Minute); c.Status("shop/store") != before {
		t.Fatal("Enter in a field has confirmed")
	}

	b.ask("Move")
	b.tabTo("To")
	b.press(kb.End)
	b.shows("dialog code", "--to n3")
	b.tabTo("Also restart")
	b.press(" ")
	b.shows("dialog", "Type 12")
	b.tabTo("Type 12")
	b.press("12")
	b.confirm()
	c.Pass(time.Minute)
	b.shows("h1", "runs on n3")
}

// A dialog can open within milliseconds. The key that opened it must not also press the button that gets the focus.
func TestEnterPressesOnlyOneButton(t *testing.T) {
	b := newTab(t, laptop).open(serve(t, webtest.New(t, nil, webtest.Shop)).URL + "/ui/c/shop/store")
	b.eval(`(() => {
		const dialog = document.querySelector('dialog');
		dialog.innerHTML = '<form method="dialog"><button>No</button></form>';
		addEventListener('click', event => {
			if (dialog.open) return;
			event.preventDefault();
			event.stopPropagation();
			dialog.showModal();
		}, {capture: true});
	})()`)
	b.tabTo("Restart")
	b.press(kb.Enter)
	if b.eval(`document.querySelector('dialog').open`) != "true" {
		t.Error("the Enter that opened the dialog also closed it")
	}
}

func TestWithoutScripts(t *testing.T) {
	c, b := webtest.Night(t), newTab(t, phone)
	call(b, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
	b.open(serve(t, c).URL+"/ui/").shows("#top", "02:16 UTC")
	b.shows("samp", "permission denied")
	b.ask("Start pay")
	b.confirm()
	b.shows("h1", "pay runs")
	if c.Pass(time.Minute); c.Status("pay").Phase != tree.PhaseRunning {
		t.Errorf("pay is %s", c.Status("pay").Phase)
	}
}
