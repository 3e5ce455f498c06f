package browsertest

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/selfware/selfware/internal/test/webtest"
)

var (
	pictures = flag.String("pictures", "", "folder for a picture of every page")
	update   = flag.Bool("update", false, "take the pictures of docs/images anew")
)

// inDocs are the pictures that the documents show.
var inDocs = map[string]string{
	"demo-1280-light": "dashboard-light", "now-1280-light": "problems",
	"child-1280-light": "child", "update-tree-1280-light": "tree", "dialog-1280-light": "dialog",
}

func (b *tab) picture(name string) {
	var files []string
	if *pictures != "" {
		files = append(files, filepath.Join(*pictures, name))
	}
	if *update && inDocs[name] != "" {
		files = append(files, "../../../docs/images/"+inDocs[name])
	}
	shot := chromedp.FullScreenshot(100)
	if b.eval(`document.querySelector('dialog').open`) == "true" {
		shot = chromedp.CaptureScreenshot()
	}
	for _, file := range files {
		if err := os.WriteFile(file+".png", run(b, shot), 0o644); err != nil {
			b.t.Fatal(err)
		}
	}
}

// inspect audits the page at both widths and in both schemes.
func (b *tab) inspect(page string) {
	b.t.Helper()
	for _, width := range []int64{phone, laptop} {
		b.resize(width)
		for _, scheme := range []string{"dark", "light"} {
			b.scheme(scheme)
			run(b, chromedp.Evaluate[float64](`new Promise(requestAnimationFrame)`, chromedp.EvalAwaitPromise))
			name := fmt.Sprint(page, "-", width, "-", scheme)
			b.audit(name)
			b.picture(name)
		}
	}
}

func TestLooks(t *testing.T) {
	base := webtest.Night(t).Serve(webtest.Operator)
	b := newTab(t, laptop)
	for name, page := range map[string]string{"now": "", "tree": "t/shop", "failed": "t/pay", "child": "c/shop/web/api", "node": "n/n1", "trees": "trees", "nodes": "nodes", "time": "time", "keys": "keys", "find": "find?q=web"} {
		b.open(base + "/ui/" + page).inspect(name)
	}
	b.open(base+"/ui/c/shop/store").shows("#top", "03:16 CET")
	b.ask("Restart")
	b.tabTo("Also restart")
	b.press(" ")
	b.shows("#question", "11 others")
	b.inspect("dialog")
	b.open(webtest.New(t, nil, webtest.Shop, webtest.Pay).Serve(webtest.Operator)).inspect("well")
	b.open(webtest.LostDatabase(t).Serve(webtest.Operator)).inspect("lost")
}

func TestLooksOfAnUpdate(t *testing.T) {
	base, b := webtest.Canary(t).Serve(webtest.Operator), newTab(t, laptop)
	for name, page := range map[string]string{"home": "", "tree": "t/blog", "revisions": "t/blog?tab=revisions", "file": "t/blog?tab=file", "child": "c/blog/web/1", "job": "c/blog/backup"} {
		b.open(base + "/ui/" + page).inspect("update-" + name)
	}
	b.open(base + "/ui/t/blog").ask("Resume the update")
	b.confirm()
	b.shows("#update", "Pause the update")
}

func TestLooksOfDeepTreesWithLongNames(t *testing.T) {
	var files []string
	for _, depth := range []int{1, 6} {
		child := "{id: a-worker-with-a-name-that-is-much-too-long-for-its-box, run: x, replicas: 2}"
		for range depth {
			child = "{id: notification-services, supervisor: {}, children: [{id: first, run: x}, " + child + "]}"
		}
		files = append(files, fmt.Sprintf("{name: depth-%d, children: [%s]}", depth, child))
	}
	newTab(t, laptop).open(webtest.New(t, nil, files...).Serve(webtest.Operator)).inspect("deep")
}

func TestLooksOfALargeTree(t *testing.T) {
	c := webtest.New(t, nil, webtest.Crawl(10000)+"  - {id: index, run: index, memory: 40GiB, replicas: 3}\n")
	c.Pass(2 * time.Minute)
	for range 4 {
		c.End("crawl/us/1412", webtest.Exit3)
	}
	b := newTab(t, laptop).open(c.Serve(webtest.Operator) + "/ui/t/crawl")
	b.await(`document.querySelectorAll('*').length < 1000`)
	b.await(`[...document.querySelectorAll('canvas')].filter(c => c.getContext('2d').getImageData(0, 0, c.width, c.height).data.some(v => v)).length === 5`)
	b.inspect("large")
	b.press("h")
	b.shows(".box", "us/1412")
	b.inspect("large-home")
}

func TestMarkupStaysText(t *testing.T) {
	c := webtest.Hostile(t)
	base, text := c.Serve(webtest.Operator), strings.Split(webtest.Markup, "\x1b")[0]
	b := newTab(t, phone)
	for _, page := range []string{"", "t/pay", "n/odd", "time", "c/pay/worker"} {
		b.open(base+"/ui/"+page).shows("main", text)
		b.audit(page)
	}
	c.Write("pay/worker", "by the stream "+webtest.Markup+"\x1b[2J")
	b.shows(".log", "by the stream "+text+`\u202e\x1b[2J`) // the color is removed, and other control characters are shown as codes
	b.press("/")
	b.shows("#found", "<img src=x>")
	b.await(`document.images.length === 0 && document.scripts.length === 1 && document.title !== 'run'`)
}
