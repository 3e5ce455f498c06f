package web_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/webtest"
	"github.com/selfware/selfware/tree"
)

// confirm sends the form of a dialog with Yes, and with pairs of more names and values.
func (a answer) confirm(more ...string) answer {
	a.t.Helper()
	form := url.Values{"answer": {"yes"}}
	for _, m := range regexp.MustCompile(`<input [^>]*name="(\w+)"[^>]* value="([^"]*)"`).FindAllStringSubmatch(a.body, -1) {
		form.Set(m[1], html.UnescapeString(m[2]))
	}
	for i := 0; i < len(more); i += 2 {
		form.Set(more[i], more[i+1])
	}
	address, _, _ := strings.Cut(a.url, "?")
	return fetch(a.t, address, form)
}

func TestADialogDoesOnlyWhatItHasShown(t *testing.T) {
	c := webtest.New(t, nil, webtest.Shop)
	base, before := c.Serve(webtest.Operator), c.Status("shop/store")
	alone := fetch(t, base+"/ui/do/restart?target=shop/store", nil).says(http.StatusOK, "Restart shop/store?", "!Type")
	alone.confirm("answer", "no").says(http.StatusOK, "shop/store runs")
	alone.confirm("key", "").says(http.StatusBadRequest)
	group := alone.confirm("group", "on").says(http.StatusConflict, "has changed since it was shown", "and 11 others", "Type 12")
	group.confirm("group", "on", "typed", "11").says(http.StatusConflict, "type the number")
	if c.Pass(time.Minute); c.Status("shop/store") != before {
		t.Fatalf("it is %+v without a confirmation", c.Status("shop/store"))
	}
	var epochs [2]tree.Epoch
	for i := range epochs {
		group.confirm("group", "on", "typed", "12", "why", "a new\r\ndisk").says(http.StatusOK, "Accepted")
		c.Pass(time.Minute)
		epochs[i] = c.Status("shop/web/api").Epoch
	}
	if epochs[0] <= before.Epoch || epochs[1] != epochs[0] {
		t.Errorf("epochs %v after %v: want one restart for a form that is sent twice", epochs, before.Epoch)
	}
	fetch(t, base+"/ui/c/shop/store", nil).says(http.StatusOK, "dashboard: a new disk")
}

func TestADialogAsksAgainIfMoreWouldStopByNow(t *testing.T) {
	c := webtest.New(t, nil, webtest.Shop)
	base := c.Serve(webtest.Operator)
	stop := fetch(t, base+"/ui/do/stop?target=shop/jobs", nil).says(http.StatusOK, "9 children stop")
	fetch(t, base+"/ui/do/scale?target=shop/jobs", nil).says(http.StatusOK, "to 9?").confirm("size", "many").says(http.StatusConflict, "whole number")
	fetch(t, base+"/ui/do/scale?target=shop/jobs&size=20", nil).confirm().says(http.StatusOK, "Accepted")
	c.Pass(time.Minute)
	stop.confirm().says(http.StatusConflict, "20 children stop")
}

// The ladder is arithmetic of its own, so it is compared with what the core then does.
func TestTheNextCrashIsAsThePageSays(t *testing.T) {
	c := webtest.New(t, nil, strings.ReplaceAll(webtest.Shop, "max_restarts: 5", "max_restarts: 1"))
	page := c.Serve(webtest.Operator) + "/ui/c/shop/web/api"
	c.End("shop/web/api", webtest.Exit3)
	c.Pass(time.Minute) // after which that one counts no more
	for _, then := range []string{"shop/web/api restarts", "shop/web restarts", "shop/web/api restarts", "shop stops"} {
		fetch(t, page, nil).says(http.StatusOK, "At the next crash, "+then)
		sibling, did := c.Status("shop/web/mail"), "shop/web/api restarts"
		if c.End("shop/web/api", webtest.Exit3); c.Status("shop").Phase == tree.PhaseFailed {
			did = "shop stops"
		} else if c.Status("shop/web/mail").Epoch != sibling.Epoch {
			did = "shop/web restarts"
		}
		if did != then {
			t.Errorf("the page says %q, but %s", then, did)
		}
	}
}
