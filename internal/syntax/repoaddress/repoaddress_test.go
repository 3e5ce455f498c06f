package repoaddress

import (
	"strings"
	"testing"
)

func TestPasswordsAreFoundAndHidden(t *testing.T) {
	for _, hidden := range []string{
		"rest:https://ann:***@host:8000/shop",
		"rest:https://ann@example.com:***@[::1]:8000/",
		"https://ann:***@host:8000",
		"s3:https://KEY:***@host:9000/bucket",
		"s3:KEY:***@host:9000/bucket",
		"sftp://ann:***@host:22//srv",
	} {
		for _, password := range []string{"x", "1234", "12/34", "p@ss/w:rd", "/a+b=", "50%#?[", "a b\nc", "x,key=y"} {
			address := strings.Replace(hidden, "***", password, 1)
			if got := HidePasswords(address); got != hidden || Password(address) != password {
				t.Errorf("%q is shown as %q", address, got)
			}
		}
	}
	for _, hidden := range []string{
		"sftp:ann:***@host:/srv",
		"rest:http+unix://:***@/run/rest.socket:/shop",
		"rclone::sftp,host=nas,pass=***,key_file_pass=***:shop",
		"rclone:store,access_key_id=ann,secret_access_key=***:shop",
		"rclone::webdav,bearer_token=***,url='https://ann:***@host':shop",
		"rest:https://host/shop?token=***",
	} {
		if got := HidePasswords(strings.ReplaceAll(hidden, "***", "hunter2")); got != hidden {
			t.Errorf("got %q, want %q", got, hidden)
		}
	}
}

func TestAddressesWithoutAPassword(t *testing.T) {
	for _, address := range []string{
		"/mnt/a:b@c,key=d", "b2:bucket:ann@example.com", "azure:container:/a@b", "rclone:nas,key_file=/root/key:a@b",
		"rest:https://ann@host:8000/shop", "rest:http://host:8000/ann@example.com/", "rest:http://ann@[::1]:8000/a@b", "rest:https://ann:@host/",
		"rest:http+unix:///run/rest.socket:/a@b", "s3:host:9000/bucket/a@b", "s3:https://host/bucket/a:b@c",
		"sftp:ann@host:/srv/a@b:c", "sftp:host:backups/a@b", "sftp://ann@host:2222//srv/a@b",
	} {
		if got := Password(address); got != "" {
			t.Errorf("%s has the password %q", address, got)
		}
	}
}

func TestALoginDoesNotChangeTheRepository(t *testing.T) {
	const old = "rest:https://ann:p%40ss@host/a@b"
	for address, want := range map[string]bool{"rest:https://ann@host/a@b": true, "rest:https://host/a@b": true, "rest:https://ann@host/c@b": false} {
		if IsSameRepository(old, address) != want {
			t.Errorf("for %s, want %v", address, want)
		}
	}
}
