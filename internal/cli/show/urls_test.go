package show

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
)

func TestURLsShowWhatIsDownOrSlow(t *testing.T) {
	var out strings.Builder
	URLs(&out, apitype.URLs{URLs: []apitype.URL{
		{Link: "http://a.test", Path: "shop/a", Requests: 10, P95: 20 * time.Millisecond},
		{Link: "http://b.test", Path: "shop/b", Down: true, Requests: 4, Errors: 4, P95: 10 * time.Second},
	}}, time.Time{}, Style{})
	got := strings.Join(strings.Fields(out.String()), " ")
	for _, want := range []string{"http://a.test shop/a 10 0% 20ms", "http://b.test shop/b (down) 4 100% >10s"} {
		if !strings.Contains(got, want) {
			t.Errorf("want %q in:\n%s", want, out.String())
		}
	}
}

func TestDeployWarnsOfURLsThatDoNotWork(t *testing.T) {
	for want, u := range map[string]apitype.URL{
		"":            {Requests: 4, Errors: 1},
		"is down":     {Down: true},
		"have failed": {Requests: 4, Errors: 4},
	} {
		u.Path, u.Link = "shop/a", "http://a.test"
		var out, warnings strings.Builder
		DeployedURLs(&out, &warnings, []apitype.URL{u}, func(string) bool { return true }, time.Time{})
		if out.String() != "shop/a is at http://a.test\n" || !strings.Contains(warnings.String(), want) || want == "" && warnings.Len() > 0 {
			t.Errorf("%+v prints %q and warns %q", u, &out, &warnings)
		}
	}
}

func TestDeployNamesOnlyTheSitesThatItChanges(t *testing.T) {
	var out, warnings strings.Builder
	urls := []apitype.URL{{Path: "shop/a", Link: "http://a.test"}, {Path: "shop/a", Link: "http://www.a.test"}, {Path: "shop/b", Link: "http://b.test", Down: true}}
	DeployedURLs(&out, &warnings, urls, func(child string) bool { return child == "shop/a" }, time.Time{})
	if out.String() != "shop/a is at http://a.test and http://www.a.test\n" || !strings.Contains(warnings.String(), "http://b.test is down") {
		t.Errorf("it prints %q and warns %q", &out, &warnings)
	}
}

func TestDeployShowsTheURLOfAPoolWithoutItsVariable(t *testing.T) {
	const link = "https://$(SELFWARE_INSTANCE).saas.test"
	var out, warnings strings.Builder
	urls := []apitype.URL{{Path: "saas/tenants", URL: link, Link: link, Down: true}}
	DeployedURLs(&out, &warnings, urls, func(string) bool { return true }, time.Time{})
	if out.String() != "saas/tenants serves each name at https://NAME.saas.test\n" || strings.Contains(warnings.String(), "$(") {
		t.Errorf("it prints %q and warns %q", &out, &warnings)
	}
}

func TestSleepersAreNotCountedAsRunning(t *testing.T) {
	got := describeRunningCount([]apitype.ChildStatus{{Status: "running"}, {Status: "running", Asleep: true}})
	if want := "1 of 2 children running, 1 asleep"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
