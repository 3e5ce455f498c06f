package compat

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// This file checks the tree of version 0.2, which has ports, secrets and jobs.

func unpackServices(archive string) func(stored) {
	return func(s stored) {
		unpackStored(s.T, s.file(archive), s.Nodes[0].Dir)
		// What shop/api printed under version 0.2 must not pass for its output under this build.
		if err := os.RemoveAll(filepath.Join(s.Nodes[0].Dir, "logs", "shop", "api")); err != nil {
			s.T.Fatal(err)
		}
	}
}

// checkServices checks that the tree runs with its secrets and ports, and that its jobs have their schedule and their runs.
func checkServices(s stored) {
	web := http.Client{Timeout: poll.Deadline, Transport: &http.Transport{DisableKeepAlives: true}}
	workers := lab.Workers(s.Wait("the ports of shop/web", func(apitype.Status) string {
		for _, address := range []string{storedPrefix + "100:17301", s.Nodes[0].IP + ":17302"} {
			response, err := web.Head("http://" + address)
			if err != nil {
				return err.Error()
			}
			response.Body.Close()
		}
		return ""
	}))
	if yearly := workers["shop/yearly"].Job; yearly == nil || yearly.Schedule != "15 3 1 7 *" || yearly.TimeZone != "Europe/Berlin" {
		s.T.Errorf("the yearly job is %+v", yearly)
	}
	if report := workers["shop/report"].Job; report == nil || len(report.Runs) != 2 {
		s.T.Errorf("shop/report is %+v, want 2 runs", report)
	}
	s.Wait("the output of shop/api", func(apitype.Status) string {
		if out := s.command("logs", "shop/api", "-n", "1"); out != "db-password signing-key "+storedPrefix+"100:17301\n" {
			return fmt.Sprintf("it is %q, want both secrets and the address of shop/web", out)
		}
		return ""
	})
	s.checkPlanIsEmpty("shop.yaml")
}

func runReport(s stored) {
	if out := s.command("run-job", "shop/report"); out != "report db-password\n" {
		s.T.Errorf("the job printed %q, want its secret", out)
	}
}

// checkReportLog checks that the log of the job has both stored runs, and the run of runReport.
func checkReportLog(s stored) {
	if runs := strings.Count(s.command("logs", "shop/report"), "report db-password\n"); runs != 3 {
		s.T.Errorf("the log of the job has the output of %d runs, want 3", runs)
	}
}
