package wordpress

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"
)

const (
	blogUser     = "editor"
	blogPassword = "only-for-tests"
)

// PageTimeout is generous, because new instances of PHP must first compile WordPress, all on the same processors.
var PageTimeout = 30 * time.Second

// ErrWrongPage means that nginx and PHP have done their part, but WordPress has answered with an error or with an
// incomplete page. It does that when a query fails.
var ErrWrongPage = errors.New("WordPress has sent the wrong page")

// Article is a post and the file that was uploaded for it.
type Article struct {
	Text       string // in the post, and in the file
	postPath   string // in the REST API, which needs a fraction of the processor time of a page
	uploadPath string
}

// RequestPage sends one request on a new connection, and returns the body and the release of the image that answered. It
// sends a POST request if it has a body. Any status but 200 is an error.
func RequestPage(ctx context.Context, address, contentType, body string) (page, release string, err error) {
	method := http.MethodGet
	if body != "" {
		method = http.MethodPost
	}
	request, err := http.NewRequestWithContext(ctx, method, address, strings.NewReader(body))
	if err != nil {
		return "", "", err
	}
	request.Header.Set("Content-Type", contentType)
	client := http.Client{Timeout: PageTimeout, Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := client.Do(request)
	if err != nil {
		return "", "", err
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	page, release = string(content), response.Header.Get("X-Release")
	switch {
	case response.StatusCode == http.StatusOK:
		return page, release, err
	case release != "":
		return "", "", fmt.Errorf("%s: %w", response.Status, ErrWrongPage)
	}
	return "", "", fmt.Errorf("%s: %.60q", response.Status, page)
}

// ReadFrom gets the post and the upload from a machine, and returns the release that has sent the post.
func (a Article) ReadFrom(ctx context.Context, ip string) (release string, err error) {
	page, release, err := RequestPage(ctx, "http://"+ip+a.postPath, "", "")
	if err != nil {
		return "", fmt.Errorf("%s: %w", a.postPath, err)
	}
	if !strings.Contains(page, a.Text) {
		return "", fmt.Errorf("%s lacks the text %q: %w", a.postPath, a.Text, ErrWrongPage)
	}
	file, _, err := RequestPage(ctx, "http://"+ip+a.uploadPath, "", "")
	if err != nil {
		return "", fmt.Errorf("%s: %w", a.uploadPath, err)
	}
	if file != a.Text {
		return "", fmt.Errorf("%s has %.60q, want %q", a.uploadPath, file, a.Text)
	}
	return release, nil
}

// Install fills in the form that a new blog shows. It can be called again after an error: on a slow machine, nginx gives up
// after a minute, while PHP goes on and completes the installation.
func Install(ctx context.Context, ip string) error {
	form := url.Values{
		"weblog_title": {"Blog"}, "admin_email": {"editor@blog.example"}, "user_name": {blogUser},
		"admin_password": {blogPassword}, "admin_password2": {blogPassword},
	}
	page, _, err := RequestPage(ctx, "http://"+ip+"/wp-admin/install.php?step=2", "application/x-www-form-urlencoded", form.Encode())
	if err == nil && !strings.Contains(page, "WordPress has been installed") && !strings.Contains(page, "Already Installed") {
		return fmt.Errorf("the installation has failed:\n%s", page)
	}
	return err
}

// callWordPress calls a method of the XML-RPC interface, and returns what the group of a pattern matches in the answer.
func callWordPress(ctx context.Context, ip, method, pattern string, members ...string) (string, error) {
	call := fmt.Sprintf(`<?xml version="1.0"?><methodCall><methodName>%s</methodName><params>
		<param><value><int>1</int></value></param>
		<param><value><string>%s</string></value></param>
		<param><value><string>%s</string></value></param>
		<param><value><struct>%s</struct></value></param>
		</params></methodCall>`, method, blogUser, blogPassword, strings.Join(members, ""))
	answer, _, err := RequestPage(ctx, "http://"+ip+"/xmlrpc.php", "text/xml", call)
	if err != nil {
		return "", fmt.Errorf("%s: %w", method, err)
	}
	match := regexp.MustCompile(pattern).FindStringSubmatch(answer)
	if match == nil {
		return "", fmt.Errorf("%s has failed:\n%s", method, answer)
	}
	return match[1], nil
}

// formatMember returns a member of an XML-RPC struct.
func formatMember(name, kind, value string) string {
	return fmt.Sprintf("<member><name>%s</name><value><%s>%s</%[2]s></value></member>", name, kind, value)
}

// PublishArticle uploads a file and writes a post. If the date is more than a minute ahead, WordPress leaves it to cron to
// publish the post.
func PublishArticle(ctx context.Context, ip, text string, date time.Time) (Article, error) {
	uploadPath, err := callWordPress(ctx, ip, "wp.uploadFile", `(/wp-content/uploads/[^<]+)<`,
		formatMember("name", "string", "attachment.txt"), formatMember("type", "string", "text/plain"),
		formatMember("bits", "base64", base64.StdEncoding.EncodeToString([]byte(text))))
	if err != nil {
		return Article{}, err
	}
	id, err := callWordPress(ctx, ip, "wp.newPost", `<string>(\d+)</string>`,
		formatMember("post_title", "string", "News"), formatMember("post_content", "string", text),
		formatMember("post_status", "string", "publish"),
		formatMember("post_date_gmt", "dateTime.iso8601", date.UTC().Format("20060102T15:04:05")))
	return Article{Text: text, postPath: "/?rest_route=/wp/v2/posts/" + id, uploadPath: uploadPath}, err
}
