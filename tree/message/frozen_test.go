package message_test

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/compat/frozen"
	"github.com/selfware/selfware/tree/message"
)

// TestMessagesOfReleases: a state stores the id and the arguments of a message. Each id of a release still has a
// template, and that template needs no argument that the stored message may lack.
func TestMessagesOfReleases(t *testing.T) { frozen.ForEachRelease(t, checkMessagesOfRelease) }

func checkMessagesOfRelease(t *testing.T, release string) {
	if release == frozen.Version01 || release == frozen.Version02 {
		return // the lists begin with version 0.3
	}
	was, err := os.ReadFile("testdata/" + release + "/messages.txt")
	if err != nil {
		t.Fatal(err)
	}
	is := countNeededArguments()
	for line := range strings.Lines(string(was)) {
		var id string
		var stored int
		if _, err := fmt.Sscan(line, &id, &stored); err != nil {
			t.Fatalf("cannot read the line %q: %v", line, err)
		}
		if needed, known := is[id]; !known {
			t.Errorf("the release stores the message %q: keep its template", id)
		} else if needed > stored {
			t.Errorf("the message %q needs %d arguments, but only %d in the release: put the others in [ ], or use a new id", id, needed, stored)
		}
	}
}

// countNeededArguments returns, by id, how many arguments a template needs outside its optional parts.
func countNeededArguments() map[string]int {
	optionalPart, argument := regexp.MustCompile(`\[[^]]*\]`), regexp.MustCompile(`\{\d`)
	templates := maps.Clone(message.First)
	maps.Copy(templates, message.Today)
	counts := make(map[string]int)
	for id, template := range templates {
		counts[id] = 0
		if used := argument.FindAllString(optionalPart.ReplaceAllString(template, ""), -1); used != nil {
			counts[id] = int(slices.Max(used)[1]-'0') + 1
		}
	}
	return counts
}
