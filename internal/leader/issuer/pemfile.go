package issuer

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/selfware/selfware/internal/base/site"
)

// This file checks a user's file with a key and a certificate chain. Package tls skips the blocks that it cannot read, and
// serves any chain, so most mistakes would otherwise show only in the visitors' browsers.

const (
	pemBegin = "-----BEGIN "
	// maxClockLead is how far the clock of the machine that has just made a certificate may be ahead.
	maxClockLead = 10 * time.Second
)

// CheckFile returns the first mistake because of which clients of the hosts could refuse a user's key and certificate chain.
// present has the pairs that the hosts are served with now.
func CheckFile(file site.KeyPair, hosts []string, present []site.KeyPair, now time.Time) error {
	blocks, err := decodeAllBlocks(file)
	if err != nil {
		return err
	}
	chain, err := parseChain(blocks)
	if err != nil {
		return err
	}
	if _, err := ParseLeaf(file); err != nil {
		return explainUnusablePair(blocks, err)
	}
	leaf, err := checkPair(file, hosts, now)
	if err != nil {
		return err
	}
	isForServers := func(u x509.ExtKeyUsage) bool { return u == x509.ExtKeyUsageServerAuth || u == x509.ExtKeyUsageAny }
	if len(leaf.ExtKeyUsage) > 0 && !slices.ContainsFunc(leaf.ExtKeyUsage, isForServers) {
		return errors.New("its certificate is not for servers; get one with the extended key usage serverAuth")
	}
	if leaf.NotBefore.After(now.Add(maxClockLead)) {
		return fmt.Errorf("its certificate is not valid yet; use it from %s UTC on", leaf.NotBefore.UTC().Format(time.DateTime))
	}
	return checkChain(chain, listIntermediates(present), now)
}

// decodeAllBlocks returns the blocks of a PEM file, or an error for the first block that pem.Decode would skip.
func decodeAllBlocks(file []byte) (blocks []*pem.Block, err error) {
	text := string(file)
	switch {
	case strings.Contains(text, "B\x00E\x00G\x00I\x00N"):
		return nil, errors.New("it is encoded in UTF-16; save it as UTF-8 without a byte order mark")
	case !strings.Contains(text, pemBegin) && !utf8.ValidString(text):
		return nil, errors.New("it is a binary file, such as DER or PKCS #12 (.pfx); convert it to PEM with `openssl x509 -inform der` or `openssl pkcs12 -nodes`")
	}
	parts, line := strings.Split(text, pemBegin), 1
	for i, body := range parts[1:] {
		line += strings.Count(parts[i], "\n")
		prefix := parts[i][strings.LastIndexByte(parts[i], '\n')+1:]
		block, _ := pem.Decode([]byte(pemBegin + strings.TrimSuffix(body, "\ufeff")))
		switch {
		case strings.Contains(prefix, "\ufeff"):
			return nil, fmt.Errorf("line %d has a byte order mark (BOM) before BEGIN; remove it", line)
		case strings.TrimSpace(prefix) != "":
			return nil, fmt.Errorf("line %d has other text before -----BEGIN; add a line break there", line)
		case prefix != "":
			return nil, fmt.Errorf("line %d is indented; remove the spaces at the start of each line", line)
		case !strings.Contains(body, "-----END "):
			return nil, fmt.Errorf("the block that begins on line %d is truncated: it has no END line; copy it again", line)
		case !strings.Contains(strings.TrimSpace(body), "\n"):
			return nil, fmt.Errorf("the block on line %d has lost its line breaks; store the original file", line)
		case block == nil:
			return nil, fmt.Errorf("the block that begins on line %d is damaged: it is not base64, or its BEGIN and END lines differ; copy it again", line)
		}
		blocks = append(blocks, block)
	}
	if strings.Count(text, "-----END ") > len(blocks) {
		return nil, errors.New("one of its blocks is damaged: it has no line that starts with -----BEGIN; copy it again")
	}
	return blocks, nil
}

// parseChain returns the certificates among the blocks.
func parseChain(blocks []*pem.Block) (chain []*x509.Certificate, err error) {
	for _, block := range blocks {
		if block.Type != "CERTIFICATE" {
			continue
		}
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, fmt.Errorf("its certificate number %d is damaged; copy it again (%w)", len(chain)+1, err)
		}
		chain = append(chain, c)
	}
	return chain, nil
}

// explainUnusablePair says why package tls cannot use the blocks. It returns tlsError if it finds no better reason.
func explainUnusablePair(blocks []*pem.Block, tlsError error) error {
	var keys, certificates [][]byte
	types := make(map[string]bool)
	for _, block := range blocks {
		types[block.Type] = true
		switch {
		case strings.Contains(block.Type+block.Headers["Proc-Type"], "ENCRYPTED"):
			return errors.New("its private key is encrypted; remove the passphrase with `openssl pkey -in KEY`")
		case strings.HasSuffix(block.Type, "PRIVATE KEY"):
			keys = append(keys, pem.EncodeToMemory(block))
		case block.Type == "CERTIFICATE":
			certificates = append(certificates, pem.EncodeToMemory(block))
		}
	}
	switch {
	case types["OPENSSH PRIVATE KEY"]:
		return errors.New("its private key is in the format of OpenSSH; use the key with which you requested the certificate")
	case types["PKCS7"]:
		return errors.New("its certificates are in the format PKCS #7 (.p7b); convert them with `openssl pkcs7 -print_certs`")
	case types["TRUSTED CERTIFICATE"]:
		return errors.New("it has a TRUSTED CERTIFICATE, which only OpenSSL reads; convert it with `openssl x509 -in FILE`")
	case len(certificates) == 0 && (types["CERTIFICATE REQUEST"] || types["NEW CERTIFICATE REQUEST"]):
		return errors.New("it has a certificate signing request (CSR), but no certificate; add the chain that the CA has sent")
	case len(keys) == 0 && types["PUBLIC KEY"]:
		return errors.New("it has a public key, but no private key; add the key with which you requested the certificate")
	case len(keys) > 1:
		return fmt.Errorf("it has %d private keys; keep only the key of the site's certificate", len(keys))
	case len(keys) == 0 || len(certificates) == 0:
		return tlsError
	}
	for i, certificate := range certificates {
		if _, err := tls.X509KeyPair(certificate, keys[0]); err == nil {
			return fmt.Errorf("its certificates are in the wrong order: the site's certificate is number %d; put it first", i+1)
		}
	}
	return fmt.Errorf("its private key is damaged or belongs to another certificate (%w)", tlsError)
}

// listIntermediates returns the intermediate certificates that are served with the pairs.
func listIntermediates(pairs []site.KeyPair) (all []*x509.Certificate) {
	for _, pair := range pairs {
		served, _ := tls.X509KeyPair(pair, pair) // a pair with an error serves nothing
		for i, der := range served.Certificate {
			if c, err := x509.ParseCertificate(der); i > 0 && err == nil && !isIssuedBy(c, c) {
				all = append(all, c)
			}
		}
	}
	return all
}

// isIssuedBy compares names and key identifiers, as clients do when they look for the next certificate of a chain.
func isIssuedBy(c, parent *x509.Certificate) bool {
	hasIDs := len(c.AuthorityKeyId) > 0 && len(parent.SubjectKeyId) > 0
	return bytes.Equal(c.RawIssuer, parent.RawSubject) && (!hasIDs || bytes.Equal(c.AuthorityKeyId, parent.SubjectKeyId))
}

// findIssuer returns the candidate that has issued c and expires last, or nil.
func findIssuer(c *x509.Certificate, candidates []*x509.Certificate) (found *x509.Certificate) {
	for _, parent := range candidates {
		if isIssuedBy(c, parent) && (found == nil || parent.NotAfter.After(found.NotAfter)) {
			found = parent
		}
	}
	return found
}

// checkChain refuses a chain that lacks an intermediate certificate. The cluster does not know which roots clients trust, so it
// compares the chain with the intermediates that are served now. A chain that ends in a root is always complete.
func checkChain(chain, present []*x509.Certificate, now time.Time) error {
	leaf, last := chain[0], chain[0]
	if parent := findIssuer(leaf, chain[1:]); parent != nil && (now.After(parent.NotAfter) || parent.NotBefore.After(now.Add(maxClockLead))) {
		return fmt.Errorf("its intermediate certificate %q has expired or is not valid yet: it lasts from %s to %s; get the current chain from the CA",
			parent.Subject, parent.NotBefore.Format(time.DateOnly), parent.NotAfter.Format(time.DateOnly))
	}
	for range chain {
		if isIssuedBy(last, last) {
			return nil
		}
		if parent := findIssuer(last, chain); parent != nil {
			last = parent
		}
	}
	// A public CA alternates between intermediates, and each of its certificates says where to download the right one.
	hasOtherIntermediate := len(present) > 0 && len(leaf.IssuingCertificateURL) > 0
	hasWrongChain := slices.ContainsFunc(chain, func(c *x509.Certificate) bool { return !c.Equal(leaf) })
	if findIssuer(last, present) != nil || last.Equal(leaf) && (hasWrongChain || hasOtherIntermediate) {
		return fmt.Errorf("its chain lacks the intermediate certificate %q; use the CA's full chain, such as fullchain.pem, or append that certificate even if it is a root", last.Issuer)
	}
	return nil
}
