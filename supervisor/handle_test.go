package supervisor

import (
	"testing"
	"testing/synctest"
)

// Nothing in a process would give the workers of a rolling restart their turns.
func TestRollingRestartRestartsAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDiary()
		h := start(t, New("t").WithStrategy(RestForOne).Add(d.ready("a")).Add(d.ready("b")))
		expect(t, d.read(), "0s +a, 0s +b")
		_, err := h.Do(Restart{Path: "t", Rolling: true})
		expectError(t, err, nil)
		expect(t, d.read(), "0s -b, 0s -a, 0s +a, 0s +b")
		stop(t, h)
	})
}

func TestSendIgnoresTheReadinessThatNodesReport(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := start(t, New("t").Add(newDiary().ready("a")))
		synctest.Wait()
		expectError(t, h.Send(ChildEvent{Path: "a", Type: EventStarted, NotReady: "status 503"}), nil)
		synctest.Wait()
		if s, _ := h.Child("a"); s.Phase != PhaseRunning || s.NotReady != "" {
			t.Errorf("%+v", s)
		}
		stop(t, h)
	})
}
