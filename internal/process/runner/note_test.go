package runner

import (
	"encoding/json"
	"testing"
)

// TestNotesKeepTheirBytes: runners of other versions read the notes, so a process that is restored from a note
// must write the same note again.
func TestNotesKeepTheirBytes(t *testing.T) {
	for name, stored := range map[string]string{
		"starting":  `{"Name":"a","StopSig":15,"Grace":1,"MinUp":2,"Log":{}}`,
		"not ready": `{"Name":"a","StopSig":15,"Grace":1,"Started":true,"Ready":true,"Log":{}}`,
		"stopping": `{"Name":"a","StopSig":15,"Grace":1,"StopAt":2,"Memo":"m","MinUp":3,"Started":true,"Up":true,"Failure":"f","Ready":true,"Leaving":true,` +
			`"Word":{"Verdict":"move","Because":"b"},"Asked":true,"Says":"s","By":4,"Every":5,"Reload":{"Began":6,"Done":true},` +
			`"Main":{"File":"/p","PID":7,"Start":8},"Unenforced":"u","Errno":9,"UID":10,"Store":"t","Watchdog":"given","Log":{"Epoch":11},"Secret":true,` +
			`"Hooks":{"Spec":null,"Begun":["after_start"],"Number":12,"Stopping":true,"Failures":{}}}`,
	} {
		var n note
		if err := json.Unmarshal([]byte(stored), &n); err != nil {
			t.Fatal(err)
		}
		p := new(proc)
		p.restoreFromNote(n)
		if got := string(p.encodeNote()); got != stored {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, stored)
		}
	}
}
