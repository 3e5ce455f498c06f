package proxy

import (
	"net/http"
	"slices"
	"strings"
)

// This file keeps the dashboard's login from programs. Browsers send the cookies of a host to all of its ports.
//
// Answers are not filtered. A program that sets this cookie only replaces the browser's login and gains no rights, and a
// script on its pages could do that without a header.

// DashboardCookie is the name of the cookie that holds the credential of a browser that has logged in at a node.
const DashboardCookie = "__Host-selfware"

// removeDashboardCookie removes DashboardCookie from the headers of a request. It does not use http.ParseCookie, which
// would refuse or change some of the other cookies.
func removeDashboardCookie(header http.Header) {
	const prefix = DashboardCookie + "="
	if !slices.ContainsFunc(header["Cookie"], func(line string) bool { return strings.Contains(line, prefix) }) {
		return
	}
	isLogin := func(cookie string) bool { return strings.HasPrefix(strings.TrimSpace(cookie), prefix) }
	lines := header["Cookie"]
	delete(header, "Cookie")
	for _, line := range lines {
		if others := slices.DeleteFunc(strings.Split(line, ";"), isLogin); len(others) > 0 {
			header.Add("Cookie", strings.TrimLeft(strings.Join(others, ";"), " "))
		}
	}
}
