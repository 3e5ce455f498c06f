package access

import (
	"fmt"
	"strings"
	"testing"
)

var workerToken = WorkerToken{Cluster: "c-1", CA: [32]byte{1}, Secret: [32]byte{2}}

func TestWorkerToken(t *testing.T) {
	word := workerToken.Encode()
	if got, err := ParseWorkerToken(" " + word + "\r\n"); err != nil || got != workerToken {
		t.Errorf("%v, %v", got, err)
	}
	for i := range word {
		if _, err := ParseWorkerToken(word[:i]); err == nil {
			t.Errorf("its first %d letters pass", i)
		}
	}
	if shown := fmt.Sprint(workerToken); strings.Contains(shown, "2") {
		t.Errorf("it is shown as %s", shown)
	}
}

func FuzzParseWorkerToken(f *testing.F) {
	f.Add(workerToken.Encode())
	f.Fuzz(func(t *testing.T, text string) {
		if token, err := ParseWorkerToken(text); err == nil {
			if again, err := ParseWorkerToken(token.Encode()); err != nil || again != token {
				t.Errorf("%q changes when it is written and read: %v", text, err)
			}
		}
	})
}
