package wire

import (
	"reflect"
	"testing"
)

// FuzzDecode: no body makes the decoder panic, and what it accepts is encoded and read again as the
// same.
func FuzzDecode(f *testing.F) {
	for _, m := range []*Message{{Op: Attach}, {Op: Hold, Number: 5}, {Op: Spawn, Key: "a@1", Spec: &Spec{Path: "/bin/true", Argv: []string{"true"}, Files: []int{-1, 0}}}} {
		data, err := m.encode()
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data[headerSize:])
	}
	f.Add([]byte{1, 4, 0xff, 0xff, 0xff, 0xff, 0x0f})
	f.Fuzz(func(t *testing.T, body []byte) {
		m, err := decodeMessage(body)
		if err != nil {
			return
		}
		data, err := m.encode()
		if err != nil {
			t.Fatalf("%x is read as %+v, which cannot be written: %v", body, m, err)
		}
		if got, err := decodeMessage(data[headerSize:]); err != nil || !reflect.DeepEqual(got, m) {
			t.Fatalf("%x is read as %+v, and that as %+v (%v)", body, m, got, err)
		}
	})
}
