package repoaddress

import (
	"regexp"
	"strings"
)

// These patterns do not use url.Parse, which fails for a password with a character such as / or %. The first group of a
// pattern is the password.
var (
	// inLogin matches USER:PASSWORD@ in a URL, and in the short forms of s3: and rest:. It takes the last @, because a
	// password may have one too.
	inLogin = regexp.MustCompile(`(?s)(?:://|^s3:|^rest:)[^/:\[]*:((?:[^/]|/[^/]).*)@`)
	// inShortSFTP matches sftp:USER:PASSWORD@HOST:PATH, but not sftp:HOST:PATH with an @ in the path.
	inShortSFTP = regexp.MustCompile(`(?s)^sftp:[^/:@\[]+:([^/].*)@[^/@]+:`)
	// inOption matches a secret among the options of rclone, as in rclone::sftp,host=nas,pass=PASSWORD:path, or in a query.
	inOption = regexp.MustCompile(`(?i)[,?&][\w-]*(?:pass|password2?|passphrase|secret|token|key|key_pem|sig|sas_url|credentials|grant|connection_string)=` +
		`((?:'[^']*')+|(?:"[^"]*")+|[^,:&]+)`)

	// portAndPath matches what inLogin takes for a password in https://host:8000/ann@example.com/. hostAndPort matches what
	// follows the @ if it is a password after all.
	portAndPath = regexp.MustCompile(`^[0-9]{1,5}/`)
	hostAndPort = regexp.MustCompile(`^@[^/]+:[0-9]+(/|$)`)

	loginInURL = regexp.MustCompile(`://[^/]*@`)
)

// findPassword returns the bounds of the first password in an address. They are equal if there is none.
func findPassword(address string) (start, end int) {
	if strings.HasPrefix(address, "/") || strings.HasPrefix(address, "local:") {
		return 0, 0
	}
	if m := inLogin.FindStringSubmatchIndex(address); m != nil {
		if !portAndPath.MatchString(address[m[2]:]) || hostAndPort.MatchString(address[m[3]:]) {
			return m[2], m[3]
		}
	}
	for _, pattern := range []*regexp.Regexp{inShortSFTP, inOption} {
		if m := pattern.FindStringSubmatchIndex(address); m != nil {
			return m[2], m[3]
		}
	}
	return 0, 0
}

// Password returns the first password in an address, as it is written there, or "".
func Password(address string) string {
	start, end := findPassword(address)
	return address[start:end]
}

// HidePasswords returns an address with *** in place of each password.
func HidePasswords(address string) string {
	start, end := findPassword(address)
	if start == end {
		return address
	}
	parts := []string{address[:start], address[end:]}
	for i, part := range parts {
		parts[i] = inOption.ReplaceAllStringFunc(part, func(option string) string { return option[:strings.IndexByte(option, '=')] + "=***" })
	}
	return strings.Join(parts, "***")
}

// IsSameRepository reports whether two addresses differ at most in their logins.
func IsSameRepository(a, b string) bool {
	withoutLogin := func(address string) string {
		if !strings.HasPrefix(address, "sftp:") { // there, a relative path depends on the user
			address = loginInURL.ReplaceAllString(address, "://")
		}
		return inOption.ReplaceAllString(address, "")
	}
	return withoutLogin(a) == withoutLogin(b)
}

// Advise says what to write instead of an address with a password. value is how the file takes a variable's value from a
// safe place.
func Advise(address, value string) string {
	switch kind, _, _ := strings.Cut(address, ":"); kind {
	case "s3":
		return "remove KEY:SECRET@ from the address, and add AWS_ACCESS_KEY_ID: KEY and AWS_SECRET_ACCESS_KEY: " + value + " to backup.env"
	case "sftp":
		return "restic cannot log in with a password, so write sftp:USER@HOST:PATH, and add SSH_KEY: " + value + " to backup.env"
	case "rclone":
		return "remove that option from the address, and add its variable to backup.env, such as RCLONE_SFTP_PASS: " + value + " for the option pass of sftp"
	}
	return "write the address as rest:https://USER@HOST/PATH, and add RESTIC_REST_PASSWORD: " + value + " to backup.env; that value needs no %-escapes"
}
