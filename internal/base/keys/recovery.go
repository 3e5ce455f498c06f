package keys

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base32"
	"errors"
	"fmt"
	"strings"
)

const (
	recoveryPrefix       = "swr1-"
	recoveryChecksumSize = 3 // bytes; chosen so that the code fills its last base32 letter
	recoveryGroupSize    = 4 // letters between dashes
)

var (
	recoveryEncoding = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)
	// transcriptionFixer removes dashes, and corrects digits that people mistake for letters on paper.
	// The alphabet does not have the digits 0, 1 and 8.
	transcriptionFixer = strings.NewReplacer("-", "", "0", "o", "1", "l", "8", "b")
)

// NewRecovery generates a recovery code, and the public key (SPKI, DER) for StateKey.EnvelopeFor. Only
// the holder of the code can open that envelope.
func NewRecovery() (code string, public []byte) {
	k, err := NewNodeKey()
	var raw []byte
	if err == nil {
		raw, err = k.private.Bytes()
	}
	if err != nil {
		panic(fmt.Sprintf("cannot make a recovery code: %v", err)) // there is no input that could be wrong
	}
	var b strings.Builder
	for i, letter := range recoveryEncoding.EncodeToString(append(raw, recoveryChecksum(raw)...)) {
		if i > 0 && i%recoveryGroupSize == 0 {
			b.WriteByte('-')
		}
		b.WriteRune(letter)
	}
	return recoveryPrefix + b.String(), k.public
}

// OpenRecovery decrypts an envelope with a recovery code, and returns the state key. Case, dashes and
// white space in the code do not matter.
func OpenRecovery(code string, envelope []byte) (StateKey, error) {
	word := strings.ToLower(strings.Join(strings.Fields(code), ""))
	letters, ok := strings.CutPrefix(word, recoveryPrefix)
	if !ok {
		return nil, fmt.Errorf("not a recovery code: it must begin with %q", recoveryPrefix)
	}
	raw, err := recoveryEncoding.DecodeString(transcriptionFixer.Replace(letters))
	n := len(raw) - recoveryChecksumSize
	if err != nil || n < 1 || subtle.ConstantTimeCompare(recoveryChecksum(raw[:n]), raw[n:]) != 1 {
		return nil, errors.New("the recovery code has a typing error, or is not complete")
	}
	private, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), raw[:n])
	if err != nil {
		return nil, errors.New("not a recovery code, although its checksum is right")
	}
	key, err := openEnvelope(private, envelope)
	if err != nil {
		return nil, errors.New("this recovery code is for another key: it belongs to another cluster, or to an older or newer key of this cluster")
	}
	return key, nil
}

func recoveryChecksum(raw []byte) []byte {
	sum := sha256.Sum256(raw)
	return sum[:recoveryChecksumSize]
}
