package spec

import (
	"strings"
	"testing"
	"time"
)

func TestLogAgeInDays(t *testing.T) {
	const file = "name: shop\nchildren:\n- {id: a, run: a, log: {max_age: AGE}}\n"
	for age, want := range map[string]time.Duration{"30d": 30 * day, "2w": 14 * day, "36h": 36 * time.Hour, "0d": 0, "11y": 0} {
		s, err := Parse("", []byte(strings.Replace(file, "AGE", age, 1)))
		if want == 0 && err == nil || want != 0 && (err != nil || s.Children[0].Program.Log.MaxAge != want) {
			t.Errorf("%s: got %v, %v; want %v", age, s.Children, err, want)
		}
	}
}

// TestHintForKeyOfPort puts the example of each hint in place of the key that was refused.
func TestHintForKeyOfPort(t *testing.T) {
	const child = "edition: 2\nname: shop\nchildren:\n- id: web\n  run: web\n  "
	for _, key := range []string{"url: https://shop.example.com", "domain: shop.example.com", "publish: 8443"} {
		_, err := Parse("", []byte(child+key))
		if err == nil {
			t.Fatalf("%s is accepted", key)
		}
		_, example, _ := strings.Cut(err.Error(), "belongs in a port of a child, as in ")
		fixed, parseErr := Parse("", []byte(child+strings.Replace(example, "…", "8443", 1)))
		if parseErr != nil || len(fixed.Children[0].Program.Ports) != 1 {
			t.Errorf("%v\nwith that example: %v", err, parseErr)
		}
	}
}
