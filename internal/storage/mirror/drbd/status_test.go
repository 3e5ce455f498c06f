package drbd

import (
	"maps"
	"testing"

	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

func TestParseStatus(t *testing.T) {
	const text = `version: 8.4.11 (api:1/proto:86-101)
srcversion: 059B1B470318F053F5077D5 
 0: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C r-----
    ns:4 nr:0 dw:4 dr:0 al:8 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:4
 1: cs:StandAlone ro:Primary/Unknown ds:UpToDate/DUnknown   s-----
    ns:0 nr:0 dw:0 dr:0 al:8 bm:0 lo:0 pe:0 ua:0 ap:1 ep:1 wo:f oos:8

 3: cs:SyncTarget ro:Secondary/Primary ds:Inconsistent/UpToDate C r-----
    ns:0 nr:0 dw:0 dr:0 al:8 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:65536
	[>...................] sync'ed:  7.1% (61440/65536)K
 4: cs:Unconfigured
 5: cs:VerifyT ro:Primary/Secondary ds:Failed/UpToDate C r-----
    ns:0 nr:0 dw:0 dr:0 al:8 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:4
	[=>..................] verified: 12.5% (57344/65536)K
 6: cs:PausedSyncS ro:Primary/Secondary ds:UpToDate/Inconsistent C r--u--
10: cs:NetworkFailure ro:Primary/Unknown ds:UpToDate/DUnknown C s---d-
`
	want := map[int]steps.Device{
		0:  {IsPrimary: true, Link: steps.Connected, Disk: steps.UpToDate, PeerDisk: steps.UpToDate, Differs: true},
		1:  {IsPrimary: true, IsFrozen: true, Disk: steps.UpToDate},
		3:  {Link: steps.CatchingUp, Disk: steps.Inconsistent, PeerDisk: steps.UpToDate, Percent: 7},
		4:  {},
		5:  {IsPrimary: true, IsComparing: true, Percent: 12, Link: steps.Connected, PeerDisk: steps.UpToDate},
		6:  {IsPrimary: true, IsHeld: true, Link: steps.CatchingUp, Disk: steps.UpToDate, PeerDisk: steps.Inconsistent},
		10: {IsPrimary: true, IsFrozen: true, Link: steps.Connecting, Disk: steps.UpToDate},
	}
	if got := parseStatus(text); !maps.Equal(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}
