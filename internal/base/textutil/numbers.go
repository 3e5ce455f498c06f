package textutil

import (
	"fmt"
	"strconv"
	"strings"
)

// Number formats a count with thousands separators.
func Number(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", Number(n/1000), n%1000)
}

// LargeCount is like Count, but formats the number with thousands separators.
func LargeCount(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return Number(n) + " " + many
}

// ShortList joins the first few names, and counts the others.
func ShortList(names []string) string {
	const shown = 4
	if len(names) <= shown {
		return AndList(names)
	}
	return strings.Join(names[:shown-1], ", ") + " and " + Number(len(names)-shown+1) + " more"
}
