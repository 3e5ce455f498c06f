package deploytest

import (
	"fmt"
	"regexp"
	"slices"
	"sync"
)

// visitorsEntry matches the names of uploads and orders.
var visitorsEntry = regexp.MustCompile(`^(avatars/)?\d+$`)

// ledger has the uploads or the orders that the site has confirmed, and that the team has not given up.
type ledger struct {
	// sending is locked during a request, and guards isOpen and count.
	sending sync.Mutex
	isOpen  bool
	count   int

	mu        sync.Mutex
	confirmed []string
}

// setOpen says whether visitors add entries. It waits for a request that is under way.
func (l *ledger) setOpen(isOpen bool) {
	l.sending.Lock()
	defer l.sending.Unlock()
	l.isOpen = isOpen
}

// addEntry calls send with a new number if the ledger is open. send returns the name under which the site stores it.
func (l *ledger) addEntry(send func(number int) (name string, err error)) {
	l.sending.Lock()
	defer l.sending.Unlock()
	if !l.isOpen {
		return
	}
	l.count++
	name, err := send(l.count)
	if err != nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.confirmed = append(l.confirmed, name)
}

func (l *ledger) listConfirmed() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.confirmed)
}

// keepOnly gives up all other entries, and closes the ledger.
func (l *ledger) keepOnly(kept []string) {
	l.setOpen(false)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.confirmed = intersect(l.confirmed, kept)
}

func intersect(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(name string) bool { return !slices.Contains(b, name) })
}

// requireUploads judges whether the process that has served a page reads these uploads.
func (j *judge) requireUploads(p page, uploads []string) {
	if len(uploads) == 0 {
		return
	}
	isRead := func(name string) bool { return p.Files[name] == name }
	missing := slices.DeleteFunc(slices.Clone(uploads), isRead)
	j.require(uploadsStay, len(missing) == 0,
		fmt.Sprintf("web %s cannot read %d of %d uploads, such as %v",
			p.Process, len(missing), len(uploads), missing[:min(len(missing), 4)]))
}

// requireOrders judges whether the database has these orders, and no row that is not an order of a visitor.
func (j *judge) requireOrders(p page, orders []string) {
	rows := p.Database.Orders
	kept, foreign := intersect(orders, rows), slices.DeleteFunc(slices.Clone(rows), visitorsEntry.MatchString)
	if len(orders) > 0 || len(foreign) > 0 {
		j.require(rowsStay, len(kept) == len(orders) && len(foreign) == 0,
			fmt.Sprintf("the database has %d of %d confirmed orders, and these other rows: %q", len(kept), len(orders), foreign))
	}
}
