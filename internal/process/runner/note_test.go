package runner

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/tree"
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

// TestTypesOfTreeOpenInNotes: a Spec that version 0.9 has stored opens with the types of tree in it. That version also
// reads what is stored now, because encoding/json ignores the case of names.
func TestTypesOfTreeOpenInNotes(t *testing.T) {
	const (
		sandbox = `"Capabilities":{"list":["chown"]},"Writes":{}`
		scratch = `"EmptyScratch":{"/a":{"UID":1,"GID":2,"Mode":0}}`
		secrets = `"SecretAccess":{"b":{"Owner":"o","Group":"g","Mode":256}}`
	)
	var got Spec
	if err := json.Unmarshal([]byte(`{`+sandbox+`,"Container":{`+scratch+`,`+secrets+`}}`), &got); err != nil {
		t.Fatal(err)
	}
	want := Spec{Capabilities: &tree.Only{List: []string{"chown"}}, Writes: &tree.Only{}, Container: &oci.Container{
		EmptyScratch: map[string]tree.EmptyFolder{"/a": {UID: new(1), GID: new(2), Mode: new(0)}},
		SecretAccess: map[string]tree.FileAccess{"b": {Owner: "o", Group: "g", Mode: 0o400}},
	}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v with %+v", got, got.Container)
	}
	stored, err := json.Marshal(want)
	for _, part := range []string{sandbox, scratch, secrets} {
		if err != nil || !strings.Contains(strings.ToLower(string(stored)), strings.ToLower(part)) {
			t.Errorf("%s lacks %s: %v", stored, part, err)
		}
	}
}
