package daemontest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"sync"
	"testing"
	"time"
)

const (
	memberTimeout = 2 * time.Second
	writeInterval = 50 * time.Millisecond
)

// etcdClient writes a new key all the time. If a member does not confirm a write within memberTimeout, it tries the next.
type etcdClient struct {
	members []string // their addresses

	mu           sync.Mutex
	confirmed    []string
	lastWrite    time.Time
	longestPause time.Duration // since the last call of takeLongestPause
}

// etcdRequest is a put or a range of etcd's JSON API.
type etcdRequest struct {
	Key          []byte `json:"key"`
	RangeEnd     []byte `json:"range_end,omitempty"`
	Serializable bool   `json:"serializable,omitempty"`
}

func startEtcdClient(t *testing.T, members []string) *etcdClient {
	c := &etcdClient{members: members, lastWrite: time.Now()}
	var running sync.WaitGroup
	running.Go(func() { c.writeUntilDone(t.Context()) })
	t.Cleanup(running.Wait)
	return c
}

func (c *etcdClient) writeUntilDone(ctx context.Context) {
	ticker := time.NewTicker(writeInterval)
	defer ticker.Stop()
	for number, member := 0, 0; ctx.Err() == nil; number++ {
		<-ticker.C
		key := fmt.Sprint("key/", number)
		if _, err := callEtcd(c.members[member], "put", etcdRequest{Key: []byte(key)}); err != nil {
			member = (member + 1) % len(c.members)
			continue
		}
		c.mu.Lock()
		c.confirmed, c.longestPause = append(c.confirmed, key), max(c.longestPause, time.Since(c.lastWrite))
		c.lastWrite = time.Now()
		c.mu.Unlock()
	}
}

func callEtcd(address, method string, request etcdRequest) ([]byte, error) {
	body, err := json.Marshal(request)
	if err != nil {
		return nil, err
	}
	client := http.Client{Timeout: memberTimeout, Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := client.Post("http://"+address+"/v3/kv/"+method, "application/json", bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s answers %s: %s", address, response.Status, answer)
	}
	return answer, err
}

func (c *etcdClient) confirmedKeys() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.confirmed
}

// takeLongestPause returns the longest time between two confirmed writes since the previous call.
func (c *etcdClient) takeLongestPause() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	longest := max(c.longestPause, time.Since(c.lastWrite))
	c.longestPause = 0
	return longest
}

// findMissingKey returns an error unless a member's own copy has all the keys.
func findMissingKey(address string, keys []string) error {
	answer, err := callEtcd(address, "range", etcdRequest{Key: []byte("key/"), RangeEnd: []byte("key0"), Serializable: true})
	if err != nil {
		return err
	}
	var stored struct{ KVs []etcdRequest }
	if err := json.Unmarshal(answer, &stored); err != nil {
		return err
	}
	isStored := make(map[string]bool)
	for _, entry := range stored.KVs {
		isStored[string(entry.Key)] = true
	}
	for _, key := range keys {
		if !isStored[key] {
			return fmt.Errorf("%s lacks the confirmed write %s", address, key)
		}
	}
	return nil
}
