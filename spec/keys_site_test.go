package spec

import (
	"reflect"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func parseWithPortKeys(keys string) (tree.Spec, error) {
	return Parse("shop.yaml", []byte("name: shop\nchildren:\n- {id: web, run: x, ports: {url: 9090, http: {at: 8080, "+keys+"}}}"))
}

func TestMistakesInSiteKeys(t *testing.T) {
	for keys, want := range map[string]string{
		"url: shop.example.com":                                 "must begin with https://",
		"url: []":                                               "1 to 100 values",
		"url: 'https://a.test', allow: []":                      "1 to 100 values",
		"url: 'https://a.test', allow: office":                  "such as 10.0.0.0/8",
		"url: 'https://a.test', allow: 10.0.0.1, publish: 1":    "everybody could still reach",
		"url: 'https://a.test', basic_auth: shop/u, publish: 1": "everybody could still reach",
		"url: 'https://a.test', basic_auth: blog/u":             "belongs to another tree",
		"url: 'https://a.test', basic_auth: ''":                 "basic_auth",
		"url: 'https://a.test', basic_auth: null":               "basic_auth",
		"basic_auth: shop/u":                                    "basic_auth needs url",
		"response_timeout: 1s":                                  "response_timeout needs url",
		"allow: 10.0.0.0/8":                                     "allow needs url",
		"url: 'https://a.test', proxy: true":                    "X-Forwarded-For",
		"url: 'https://a.test', protocol: both":                 "with UDP",
		"url: ['https://a.test', 'http://A.test/']":             "a.test already belongs to shop/web:http",
		"url: 'https://a.test', redirect_from: a.test":          "already belongs to",
		"url: 'https://*.a.test', redirect_from: a.test":        "cannot redirect to",
		"url: 'https://*.example.com'":                          "add certificate: shop/tls",
		"url: 'https://a.test', certificate: blog/tls":          "belongs to another tree",
	} {
		if _, err := parseWithPortKeys(keys); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", keys, err, want)
		}
	}
}

func TestSiteKeysSurviveFormatAndRestartNothing(t *testing.T) {
	before, _ := parseWithPortKeys("hold: 1s")
	after, err := parseWithPortKeys("hold: 1s, url: ['https://A.test/x/', 'https://b.test'], redirect_from: c.test, strip_path: true, certificate: shop/tls, allow: '::1', http2: true, basic_auth: shop/u, response_timeout: 1s")
	if err != nil {
		t.Fatal(err)
	}
	if again, err := Parse("shop.yaml", []byte(Format(after))); err != nil || !reflect.DeepEqual(again, after) {
		t.Errorf("%v in:\n%s", err, Format(after))
	}
	if changes := Diff(&before, &after); len(changes) != 1 || changes[0].Effect != NoRestart {
		t.Errorf("the changes are %v", changes)
	}
}
