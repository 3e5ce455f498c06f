package browsertest

import (
	"context"
	_ "embed"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/cdproto/accessibility"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/selfware/selfware/internal/test/poll"
)

const (
	laptop, phone = 1280, 360
	// plainHost is the loopback address by a name, with which a page is no secure context.
	plainHost = "n1.test"
)

var browser context.Context

// TestMain starts one Chromium with a fresh profile, which finds no host but this one.
func TestMain(m *testing.M) {
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.DisableGPU, chromedp.IgnoreCertErrors,
		chromedp.Flag("no-proxy-server", true), chromedp.Flag("disable-component-update", true), chromedp.Flag("disable-lcd-text", true),
		chromedp.Flag("host-resolver-rules", "MAP "+plainHost+" 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.*"))
	ctx, end := chromedp.NewExecAllocator(context.Background(), options...)
	browser, _ = chromedp.NewContext(ctx)
	if err := chromedp.Do(browser); err != nil {
		fmt.Println("cannot start Chromium:", err)
		os.Exit(1)
	}
	m.Run()
	_ = chromedp.Cancel(browser)
	end()
}

type tab struct {
	t     *testing.T
	ctx   context.Context
	close func()
}

// newTab opens a tab, in which an exception or a breach of the content policy fails the test.
func newTab(t *testing.T, width int64) *tab {
	ctx, cancel := chromedp.NewContext(browser)
	var watch sync.WaitGroup
	b := &tab{t, ctx, sync.OnceFunc(func() { cancel(); watch.Wait() })}
	t.Cleanup(b.close)
	b.resize(width)
	call(b, emulation.SetTimezoneOverride, emulation.SetTimezoneOverrideParams{TimezoneID: "Europe/Berlin"})
	call(b, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: true})
	messages := chromedp.Console(ctx)
	watch.Go(func() {
		for m, err := range messages {
			if err == nil && (m.IsException() || m.Source == "security" || m.Source == "rendering" && m.Type == "error") {
				t.Errorf("the console has: %v", m)
			}
		}
	})
	return b
}

func call[P, R any](b *tab, cmd cdp.Command[P, R], params P) R {
	b.t.Helper()
	result, err := chromedp.Call(b.ctx, cmd, params)
	if err != nil {
		b.t.Fatal(err)
	}
	return result
}

func run[T any](b *tab, action chromedp.Action[T]) T {
	b.t.Helper()
	result, err := chromedp.Run(b.ctx, action)
	if err != nil {
		b.t.Fatal(err)
	}
	return result
}

func (b *tab) resize(width int64) {
	run(b, chromedp.EmulateViewport(width, map[int64]int64{laptop: 720, phone: 640}[width]))
}

func (b *tab) scheme(name string) {
	call(b, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: name}}})
}

func (b *tab) open(url string) *tab {
	b.t.Helper()
	run(b, chromedp.Navigate(url))
	return b
}

// press types keys. It sends the character of a key in the same event that presses the key.
//
// chromedp.KeyEvent sends the character separately. Chromium then delivers it even if the page has handled the key, to
// whatever has the focus by then. So the Enter that opens a dialog could also press the dialog's first button.
func (b *tab) press(keys string) {
	b.t.Helper()
	for _, key := range keys {
		events := kb.Encode(key)
		down, up := events[0], events[len(events)-1]
		if second := events[1]; second.Type == kb.KeyChar {
			down.Text, down.UnmodifiedText = second.Text, second.UnmodifiedText
		}
		call(b, input.DispatchKeyEvent, *down)
		call(b, input.DispatchKeyEvent, *up)
	}
}

func (b *tab) eval(expression string) string {
	b.t.Helper()
	return run(b, chromedp.Evaluate[string]("String("+expression+")"))
}

func (b *tab) until(what string, holds func() bool) {
	b.t.Helper()
	missing := poll.Try(func() string {
		if holds() {
			return ""
		}
		return what
	})
	if missing != "" {
		b.t.Fatalf("not so: %s\n%.1200q", what, b.eval(`(document.querySelector('dialog[open]') ?? document.body).innerText`))
	}
}

// await waits until an expression is true, also across the loading of a page.
func (b *tab) await(format string, args ...any) {
	b.t.Helper()
	expression := fmt.Sprintf(format, args...)
	b.until(expression, func() bool {
		is, _ := chromedp.Run(b.ctx, chromedp.Evaluate[bool]("document.readyState === 'complete' && Boolean("+expression+")"))
		return is
	})
}

func (b *tab) shows(selector, text string) {
	b.t.Helper()
	b.await(`[...document.querySelectorAll(%q)].some(el => el.checkVisibility() && el.innerText.includes(%q))`, selector, text)
}

func (b *tab) focused() string {
	return b.eval(`(el => (el.labels?.[0] ?? el).innerText.trim())(document.activeElement)`)
}

// tabTo presses Tab until the control that begins with a text has the focus.
func (b *tab) tabTo(text string) {
	b.t.Helper()
	for range 60 {
		if b.press(kb.Tab); strings.HasPrefix(b.focused(), text) {
			return
		}
	}
	b.t.Fatalf("Tab does not lead to %q:\n%s", text, b.eval("document.body.innerText"))
}

// ask opens the dialog of a button.
func (b *tab) ask(button string) {
	b.t.Helper()
	b.tabTo(button)
	b.press(kb.Enter)
	b.shows("#sheet code", "selfware-node")
	b.await(`document.activeElement.innerText === 'No'`)
}

// confirm says Yes to the dialog, and closes its answer.
func (b *tab) confirm() {
	b.t.Helper()
	b.tabTo(b.eval(`document.querySelector('#confirm').innerText`))
	b.press(kb.Enter)
	b.shows("#question", "Accepted")
	b.await(`document.activeElement.innerText === 'Close'`)
	b.press(kb.Enter)
}

//go:embed testdata/audit.js
var audit string

// audit checks contrast, sizes of type, that nothing is cut off, and that each control has a name.
func (b *tab) audit(what string) {
	b.t.Helper()
	if faults := run(b, chromedp.Evaluate[[]string](audit)); len(faults) > 0 {
		b.t.Errorf("%s: %s", what, strings.Join(faults[:min(5, len(faults))], "\n"))
	}
	controls := 0
	for _, n := range call(b, accessibility.GetFullAXTree, accessibility.GetFullAXTreeParams{}).Nodes {
		roles := strings.Fields("link button textbox combobox checkbox spinbutton image table dialog")
		if n.Ignored || n.Role == nil || !slices.Contains(roles, strings.Trim(string(n.Role.Value), `"`)) {
			continue
		}
		if controls++; n.Name == nil || strings.Trim(string(n.Name.Value), `" `) == "" {
			b.t.Errorf("%s: a %s has no name", what, n.Role.Value)
		}
	}
	if controls == 0 {
		b.t.Errorf("%s has no controls", what)
	}
}
