package status

import (
	"fmt"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/storereport"
)

// Advise returns the Advice for a volume with an image.
func (reports Reports) Advise(v fsm.View, volume fsm.Volume) storereport.Advice {
	recent, kept := reports.listPromotions(v, volume)
	advice := storereport.Advice{Promotions: append(recent, kept...), Kept: kept}
	if why, isStalled := reports.WhyNoProgress(v, volume); isStalled {
		advice.Stall = why
	}
	return advice
}

// WhyNoProgress says why a running standby does not catch up, or returns "". isStalled is set if that has lasted for a minute.
func (reports Reports) WhyNoProgress(v fsm.View, volume fsm.Volume) (why string, isStalled bool) {
	home, isReported := reports(volume.Home, volume)
	standby, _ := reports(volume.Mirror.Standby, volume)
	isStalled = home.Stall.Minutes > 0 && home.Stall.Pair == volume.Mirror.Pair
	switch peer, _ := v.MirrorHost(volume.Mirror.Standby); {
	case standby.Fault != "":
		why = standby.Fault
	case isReported && !home.IsConnected:
		why = "the two nodes are not connected; if that lasts, check that no firewall blocks UDP to " + peer.Endpoint + ", or the interface swmirror"
	case isStalled:
		why = fmt.Sprintf("the two nodes are connected, but nothing has been copied for %d min; see the kernel's log on both", home.Stall.Minutes)
	}
	return why, isStalled
}
