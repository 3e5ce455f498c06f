module github.com/selfware/selfware/internal/test/browsertest

go 1.27.0

toolchain go1.27.5

require (
	github.com/chromedp/cdproto v0.162.7
	github.com/chromedp/chromedp v0.25.0
)

require github.com/go-json-experiment/json v0.0.0-20260213210345-44df1a37e875 // indirect
