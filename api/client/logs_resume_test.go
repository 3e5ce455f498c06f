package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/tree"
)

var logBegan = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

// lineAt returns a line that began so many milliseconds after logBegan. A text that ends in "…" is incomplete.
func lineAt(millis int, source, text string) apitype.LogLine {
	text, isPartial := strings.CutSuffix(text, "…")
	line := apitype.LogLine{Stream: source, Source: source, Text: text, Partial: isPartial}
	line.Time = logBegan.Add(time.Duration(millis) * time.Millisecond)
	if source == "selfware" {
		line.Event = "end"
	}
	return line
}

// followOverBreak follows a log whose first connection breaks after the lines in first. The second connection gets those
// lines of whole that it asks for. The result ends before the line "last".
func followOverBreak(t *testing.T, opt LogOptions, first, whole []apitype.LogLine) (got []apitype.LogLine) {
	t.Helper()
	answers := make(chan []apitype.LogLine, 1)
	answers <- first
	c := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/why" {
			_ = json.NewEncoder(w).Encode(apitype.Why{Decisions: []tree.Decision{{Node: "n1"}}})
			return
		}
		var lines []apitype.LogLine
		select {
		case lines = <-answers:
		default:
			since, _ := time.Parse(time.RFC3339Nano, r.FormValue("since"))
			lines = slices.DeleteFunc(slices.Clone(whole), func(l apitype.LogLine) bool {
				return r.FormValue("all") != "true" || l.Time.Before(since)
			})
			lines = append(lines, lineAt(1e6, "stdout", "last"))
		}
		w.Header().Set(apitype.HeaderNode, "n1")
		w.Header().Set("Date", logBegan.Add(time.Minute).Format(http.TimeFormat))
		for _, line := range lines {
			if r.FormValue("details") != "true" {
				line = apitype.LogLine{Stream: line.Stream, Text: line.Text}
			}
			_ = json.NewEncoder(w).Encode(line)
		}
	})
	enough := errors.New("enough")
	opt.Follow = true
	err := c.Logs(t.Context(), "a/b", opt, func(l apitype.LogLine) error {
		if l.Text == "last" {
			return enough
		}
		got = append(got, l)
		return nil
	})
	if !errors.Is(err, enough) {
		t.Fatal(err)
	}
	return got
}

func TestFollowedLogContinuesAfterEachLine(t *testing.T) {
	log := []apitype.LogLine{
		lineAt(61000, "stdout", "same"), lineAt(61000, "stdout", "same"), lineAt(61000, "stdout", ""), lineAt(61000, "stdout", "same"),
		lineAt(61200, "stdout", "passes the next line"), lineAt(61100, "stderr", "waited for its end"),
		lineAt(70000, "selfware", "exited"), lineAt(90000, "stdout", "same"),
	}
	withOlderLine := append([]apitype.LogLine{lineAt(0, "stdout", "is before the tail")}, log...)
	for n := range len(log) + 1 {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			t.Parallel()
			if got := followOverBreak(t, LogOptions{Details: true}, log[:n], withOlderLine); !slices.Equal(got, log) {
				t.Errorf("got %v, want %v", got, log)
			}
		})
	}
}

func TestFollowedLogContinuesInsideALine(t *testing.T) {
	first := []apitype.LogLine{lineAt(0, "stderr", "one"), lineAt(0, "stderr", "wait…"), lineAt(0, "stderr", "ing…"), lineAt(9000, "stdout", "two")}
	whole := []apitype.LogLine{first[0], lineAt(0, "stderr", "waiting: done"), first[3], lineAt(9500, "selfware", "exited")}
	want := append(slices.Clone(first), lineAt(0, "stderr", ": done"), whole[3])
	if got := followOverBreak(t, LogOptions{Details: true}, first, whole); !slices.Equal(got, want) {
		t.Errorf("with details: got %v, want %v", got, want)
	}
	want = []apitype.LogLine{{Stream: "stderr", Text: "one"}, {Stream: "stdout", Text: "two"}, {Stream: "stderr", Text: "waiting: done"}}
	if got := followOverBreak(t, LogOptions{}, first, whole); !slices.Equal(got, want) {
		t.Errorf("without details: got %v, want %v", got, want)
	}
}

func TestFollowedLogKeepsItsLimitInTime(t *testing.T) {
	whole := []apitype.LogLine{lineAt(0, "stderr", "too old"), lineAt(500, "stdout", "one"), lineAt(600, "stdout", "two")}
	if got := followOverBreak(t, LogOptions{Details: true, Since: whole[1].Time}, whole[1:2], whole); !slices.Equal(got, whole[1:]) {
		t.Errorf("got %v, want %v", got, whole[1:])
	}
}

func TestFollowedLogRepeatsNoPartOfItsTail(t *testing.T) {
	whole := []apitype.LogLine{
		lineAt(0, "stderr", "before"), lineAt(100, "stdout", "one"), lineAt(100, "stdout", "two"), lineAt(100, "stdout", "three"),
		lineAt(59500, "stdout", "late"),
	}
	if got := followOverBreak(t, LogOptions{Details: true, Last: 2}, whole[2:4], whole); !slices.Equal(got, whole[2:]) {
		t.Errorf("got %v, want %v", got, whole[2:])
	}
	if got := followOverBreak(t, LogOptions{Details: true, Tail: -1}, nil, whole); len(got) > 0 {
		t.Errorf("without a tail: got %v", got)
	}
}

func TestWholeLogContinuesAfterItsBeginningIsGone(t *testing.T) {
	first := []apitype.LogLine{lineAt(1000, "stdout", "a"), lineAt(3000, "stdout", ""), lineAt(3000, "stdout", "b…"), lineAt(3100, "stdout", "c…")}
	whole := []apitype.LogLine{first[1], lineAt(3000, "stdout", "bcd"), lineAt(5000, "stdout", "e")}
	want := append(slices.Clone(first), lineAt(3000, "stdout", "d"), whole[2])
	if got := followOverBreak(t, LogOptions{Details: true, All: true}, first, whole); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if got := followOverBreak(t, LogOptions{Details: true, All: true}, nil, whole); !slices.Equal(got, whole) {
		t.Errorf("after a break before the first line: got %v, want %v", got, whole)
	}
}
