// Package browsertest uses the dashboard in Chromium: `make test-browser`. It is a module of its own,
// so that the product does not depend on chromedp.
package browsertest
