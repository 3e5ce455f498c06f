package api

import (
	"net/http"
	"regexp"
	"sync"
)

// quotedOutput matches, in JSON, where a reason quotes the output of a hook or of a failed update. A reason
// that was cut short lacks the closing quote.
var quotedOutput = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`, and wrote \\"(\\\\(\\.)?|\\[^"\\]|[^"\\])*(\\")?`)
})

// redactor leaves such quotes out, for callers who may read no logs. Each Write must have whole JSON values.
type redactor struct{ http.ResponseWriter }

func (r redactor) Write(data []byte) (int, error) {
	if _, err := r.ResponseWriter.Write(quotedOutput().ReplaceAll(data, nil)); err != nil {
		return 0, err
	}
	return len(data), nil
}

// Unwrap is for http.ResponseController.
func (r redactor) Unwrap() http.ResponseWriter { return r.ResponseWriter }
