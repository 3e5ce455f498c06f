package sample

import (
	"testing"

	_ "pgregory.net/rapid" // has the flags that all tests of the core take
)

func TestSum(t *testing.T) {
	for want, list := range [][]int{{}, {1}, {1, 1}} {
		if got, _ := Sum(list); got != want {
			t.Errorf("%v: %d", list, got)
		}
	}
}
