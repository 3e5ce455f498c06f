package decide

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/reach"
)

// cand reads "a1 voter caught" and so on: an id, then what is true of it. Known and
// healthy unless it says "sick", "left" or "unknown".
func cand(text string) Candidate {
	words := strings.Fields(text)
	c := Candidate{ID: words[0], Addr: words[0] + ":1", Known: true, Healthy: true}
	for _, w := range words[1:] {
		switch w {
		case "self":
			c.Self = true
		case "voter":
			c.Server, c.Voter = true, true
		case "server":
			c.Server = true
		case "caught":
			c.Caught = true
		case "moved":
			c.Moved = true
		case "sick":
			c.Healthy = false
		case "left":
			c.Left, c.Healthy = true, false
		case "unknown":
			c.Known, c.Healthy = false, false
		case "leaves":
			c.Leaves = true
		case "campaigns":
			c.Campaigns = true
		case "tried":
			c.Tried = true
		default:
			addr, ok := strings.CutPrefix(w, "at=")
			if !ok {
				panic(w)
			}
			c.Addr = addr
		}
	}
	return c
}

func TestVoters(t *testing.T) {
	tests := []struct {
		name  string
		cands string
		want  string // "verb id"; empty: nothing
	}{
		{"one node", "a voter self", ""},
		{"of two nodes the second keeps a copy", "a voter self, b", "add b"},
		{"and has no vote", "a voter self, b server caught", ""},
		{"a copy that is down stays one", "a voter self, b server sick", ""},
		{"three nodes want three", "a voter self, b, c", "add b"},
		{"new servers copy the log first", "a voter self, b server, c server caught", ""},
		{"then they vote", "a voter self, b server caught, c server caught", "promote b"},
		{"one alone does not, since two voters could lose neither", "a voter self, b server caught, c", "add c"},
		{"even if the third is down", "a voter self, b server caught, c sick", ""},
		{"but in place of one that is down", "a voter self, b voter, c voter sick, d server caught", "promote d"},
		{"the second one", "a voter self, b voter, c", "add c"},
		{"complete", "a voter self, b voter, c voter", ""},
		{"four nodes want three", "a voter self, b voter, c voter, d", ""},
		{"five want five", "a voter self, b voter, c voter, d, e", "add d"},
		{"a sick node is not asked", "a voter self, b sick, c", "add c"},
		{"the last of three to stay with a voter keeps a copy", "a voter self, b voter, c left", "demote b"},
		{"the only voter leaves: the copy gets a vote", "a voter self leaves, b server caught", "promote b"},
		{"once it has caught up", "a voter self leaves, b server", ""},
		{"then the leader goes, which is not a change", "a voter self leaves, b voter", ""},
		{"the next leader takes its vote", "a voter leaves, b voter self", "remove a"},
		{"a voter leaves: its successor comes first", "a voter self, b voter leaves, c voter, d", "add d"},
		{"and has to catch up", "a voter self, b voter leaves, c voter, d server", ""},
		{"and to vote", "a voter self, b voter leaves, c voter, d server caught", "promote d"},
		{"then it may go", "a voter self, b voter leaves, c voter, d voter", "remove b"},
		{"a dead voter goes before a healthy one that leaves", "a voter self, b voter leaves, c voter sick", "demote c"},
		{"so that the rest can do without either", "a voter self, b voter leaves, c server sick", "remove b"},
		{"nobody goes whose vote is needed", "a voter self, b voter leaves, c voter sick, d sick", ""},
		{"a sick server is not promoted", "a voter self, b server caught sick, c", "add c"},
		{"a dead voter stays while nobody can take its place", "a voter self, b voter, c voter sick", ""},
		{"its successor comes first", "a voter self, b voter, c voter sick, d", "add d"},
		{"then it goes", "a voter self, b voter, c voter sick, d voter", "remove c"},
		{"who left goes, when the rest can do without", "a voter self, b voter, c voter left", "remove c"},
		{"of two nodes only one votes", "a voter self, b voter left, c voter", "remove b"},
		{"a server that left goes", "a voter self, b server left", "remove b"},
		{"a server that nobody knows goes", "a voter self, b server unknown", "remove b"},
		{"a moved voter gets its address", "a voter self, b voter moved, c voter", "address b"},
		{"a sick one does not", "a voter self, b voter moved sick, c voter", ""},
		{"a wiped voter, succeeded under its name, goes first", "a voter self, b voter, c voter unknown, d", "remove c"},
		{"but not while the others are no majority", "a voter self, b voter sick, c voter unknown, d", "add d"},
		{"one whose address is another's now goes first", "a voter self, b voter, c voter sick at=x:1, d at=x:1", "remove c"},
		{"a dead server that copied the log, too", "a voter self, b server sick at=x:1, c at=x:1, d", "remove b"},
		{"too many voters: the last goes", "a voter self, b voter, c voter, d voter, e left", "remove d"},
		{"the leader itself may have moved", "a voter self moved, b voter, c voter", "address a"},
		{"a server without a vote, too", "a voter self, b voter, c voter, d server moved", "address d"},
		{"what was tried in vain comes last", "a voter self, b voter moved tried, c voter moved", "address c"},
		{"and holds up nothing else", "a voter self, b server caught tried, c, d", "add c"},
		{"who does not know that it has no vote gets the log", "a voter self, b voter, c voter, d campaigns", "add d"},
		{"and goes when it knows", "a voter self, b voter, c voter, d server", "remove d"},
		{"but not before", "a voter self, b voter, c voter, d server campaigns", ""},
		{"the second vote of a machine goes to one that has none", "a voter self, b voter at=a:2, c voter, d", "add d"},
		{"which has to catch up", "a voter self, b voter at=a:2, c voter, d server", ""},
		{"and to vote", "a voter self, b voter at=a:2, c voter, d server caught", "promote d"},
		{"then the second one goes", "a voter self, b voter at=a:2, c voter, d voter", "remove b"},
		{"and none comes back", "a voter self, b at=a:2, c voter, d voter", ""},
		{"not while the other machines are down", "a voter self, b voter at=a:2, c voter, d sick", ""},
		{"nor if they have votes, too", "a voter self, b voter at=a:2, c voter, d at=c:2", ""},
		{"a machine without a vote comes first", "a voter self, b at=a:2, c voter, d", "add d"},
		{"but a second vote is better than none", "a voter self, b at=a:2, c voter, d sick", "add b"},
		{"three nodes of five on one machine: it has one vote of three", "a voter self, b at=a:2, c at=a:3, d voter, e voter", ""},
		{"all on one machine", "a voter self, b voter at=a:2, c voter at=a:3, d at=a:4, e at=a:5", "add d"},
		{"never the leader itself", "a voter, b voter, c voter, d voter self, e left", "remove c"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var cands []Candidate
			for text := range strings.SplitSeq(tt.cands, ",") {
				cands = append(cands, cand(text))
			}
			got := ""
			if c, ok := Voters(cands); ok {
				got = c.Verb + " " + c.ID
			}
			if got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

// TestVotersIsSafeAndEnds follows them on random clusters: a step never
// leaves a majority of healthy voters without one, and the steps come to an end.
func TestVotersIsSafeAndEnds(t *testing.T) {
	changes := reach.NewCounter(t, "changes with a healthy majority")
	r := rand.New(rand.NewPCG(1, 2))
	for round := range 5000 {
		cands := randomCandidates(r)
		before := fmt.Sprint(cands)
		for step := 0; ; step++ {
			c, ok := Voters(cands)
			if !ok {
				break
			}
			if step > 40 {
				t.Fatalf("round %d: no end: %s: %v", round, before, c)
			}
			hadMajority := quorate(cands)
			changes.CountIf(hadMajority)
			follow(&cands, c)
			if hadMajority && !quorate(cands) {
				t.Fatalf("round %d: %v takes the majority of healthy voters away: %s", round, c, before)
			}
		}
		voters, leads := 0, slices.IndexFunc(cands, func(c Candidate) bool { return c.Self })
		copying := slices.ContainsFunc(cands, func(c Candidate) bool { return c.Healthy && c.Server && !c.Voter && !c.Caught })
		for i, c := range cands {
			voters += boolToInt(c.Voter)
			if rest := slices.Delete(slices.Clone(cands), i, i+1); c.Voter && c.Leaves && !c.Self && !cands[leads].Leaves && !copying && quorate(rest) {
				t.Fatalf("round %d: %s cannot leave: %s", round, c.ID, before)
			}
			if c.Self && !c.Voter {
				t.Fatalf("round %d: the leader lost its own vote: %s", round, before)
			}
		}
		if voters == 0 {
			t.Fatalf("round %d: nobody votes: %s", round, before)
		}
	}
}

func randomCandidates(r *rand.Rand) []Candidate {
	cands := []Candidate{{ID: "a", Addr: "a:1", Known: true, Healthy: true, Server: true, Voter: true, Self: true, Caught: true}}
	for i := range r.IntN(7) {
		c := Candidate{ID: fmt.Sprintf("n%d", i), Addr: fmt.Sprintf("h%d:1", r.IntN(8)), Known: r.IntN(8) > 0, Left: r.IntN(8) == 0, Server: r.IntN(2) == 0}
		c.Healthy = c.Known && !c.Left && r.IntN(3) > 0
		c.Voter = c.Server && r.IntN(2) == 0
		c.Moved = c.Voter && r.IntN(4) == 0
		c.Caught, c.Campaigns, c.Leaves = r.IntN(2) == 0, r.IntN(3) == 0, r.IntN(6) == 0
		cands = append(cands, c)
	}
	return cands
}

// quorate: more than half of the voters are healthy.
func quorate(cands []Candidate) bool {
	voters, healthy := 0, 0
	for _, c := range cands {
		voters += boolToInt(c.Voter)
		healthy += boolToInt(c.Voter && c.Healthy)
	}
	return 2*healthy > voters
}

// follow carries a change out, as raft would; servers catch up at once.
func follow(cands *[]Candidate, ch Change) {
	i := slices.IndexFunc(*cands, func(c Candidate) bool { return c.ID == ch.ID })
	c := &(*cands)[i]
	switch ch.Verb {
	case "add":
		c.Server, c.Caught, c.Campaigns = true, true, false
	case "promote":
		c.Voter = true
	case "demote":
		c.Voter, c.Campaigns = false, false
	case "address":
		c.Moved = false
	case "remove":
		c.Server, c.Voter = false, false
		if !c.Known {
			*cands = slices.Delete(*cands, i, i+1)
		}
	}
}
