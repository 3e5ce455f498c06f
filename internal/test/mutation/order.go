package main

import (
	"cmp"
	"regexp"
	"slices"
	"sync"
	"time"
)

// A test that has caught a mutant is likely to catch those nearby. Each catch counts this much for a mutant of the same
// function, and of the same file.
const (
	functionWeight = 30
	fileWeight     = 3
)

// catches counts the mutants that each test has caught. It changes only the order of the tests, never a mutant's fate.
type catches struct {
	mu     sync.Mutex
	counts map[catchKey]int
}

// catchKey is a test, and a function or a file.
type catchKey struct{ test, place string }

// failedTest matches the line for a failed script, or for another failed test.
var failedTest = regexp.MustCompile(`--- FAIL: (?:TestScripts/([^/ ]+)|(\w+) )`)

// addFailures counts a catch of m for each test that has failed in this output.
func (c *catches) addFailures(m *mutant, output []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.counts == nil {
		c.counts = make(map[catchKey]int)
	}
	for _, match := range failedTest.FindAllSubmatch(output, -1) {
		name := testPattern(string(match[2]))
		if match[1] != nil {
			name = scriptPattern(string(match[1]))
		}
		c.counts[catchKey{name, m.fn}]++
		c.counts[catchKey{name, m.pos.Filename}]++
	}
}

// sortTests returns the tests in the order in which they are likely to catch m soonest.
func (c *catches) sortTests(m *mutant, tests []test) []test {
	c.mu.Lock()
	defer c.mu.Unlock()
	costPerChance := func(t test) time.Duration {
		return t.cost / time.Duration(1+functionWeight*c.counts[catchKey{t.name, m.fn}]+fileWeight*c.counts[catchKey{t.name, m.pos.Filename}])
	}
	return slices.SortedStableFunc(slices.Values(tests), func(a, b test) int { return cmp.Compare(costPerChance(a), costPerChance(b)) })
}

// testPattern returns the pattern with which -test.run chooses a test.
func testPattern(name string) string { return "^" + name + "$" }

// scriptPattern returns the pattern with which -test.run chooses the script in a file.
func scriptPattern(file string) string { return "^TestScripts$/^" + regexp.QuoteMeta(file) + "$" }
