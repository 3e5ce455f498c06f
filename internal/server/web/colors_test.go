package web_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/webtest"
)

func TestOutputIsShownWithoutItsColors(t *testing.T) {
	const line = "\x1b[1;31mERROR\x1b[0m no table\x1b[2J"
	c := webtest.New(t, nil, webtest.Pay)
	c.Apply(strings.Replace(webtest.Pay, "worker-1", "worker-2", 1))
	c.Pass(5 * time.Second)
	c.Write("pay/worker", line)
	exit := webtest.Exit3
	exit.Wrote = line
	c.End("pay/worker", exit)
	base := c.Serve(webtest.Operator)
	crawl(t, base, func(a answer) { a.says(http.StatusOK, "!31m", "![0m") })
	fetch(t, base+"/ui/", nil).says(http.StatusOK, `wrote "ERROR no table\x1b[2J"`, `last output ERROR no table\x1b[2J`)
	fetch(t, base+"/ui/c/pay/worker", nil).says(http.StatusOK, `ERROR no table\x1b[2J`)
}
