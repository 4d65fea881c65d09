package malote

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"
)

const (
	minSecretBytes = 24
	clockTolerance = 5 * time.Minute
)

// A verifier checks signatures as in the Standard Webhooks specification.
type verifier struct {
	keys [][]byte
	// err is reported for each request, because tests and migrations need no secret.
	err error
}

func newVerifier(secrets string) (v verifier) {
	for secret := range strings.FieldsSeq(strings.ReplaceAll(secrets, ",", " ")) {
		key, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(strings.TrimPrefix(secret, "whsec_"), "="))
		if err != nil || len(key) < minSecretBytes {
			v.err = errors.New("invalid secret; MALOTE_WEBHOOK_SECRETS takes whsec_ and the Base64 of at least 24 bytes")
		}
		v.keys = append(v.keys, key)
	}
	if len(v.keys) == 0 {
		v.err = errors.New("no secret is configured; set MALOTE_WEBHOOK_SECRETS to the same whsec_$(openssl rand -base64 32) for the application and its sidecar")
	}
	return v
}

func (v verifier) verify(header http.Header, body []byte, now time.Time) error {
	if v.err != nil {
		return v.err
	}
	timestamp := header.Get("Webhook-Timestamp")
	if !v.matches(header.Get("Webhook-Signature"), header.Get("Webhook-Id")+"."+timestamp+".", body) {
		return errors.New("missing or wrong signature; give the application and its sidecar the same MALOTE_WEBHOOK_SECRETS")
	}
	if seconds, err := strconv.ParseInt(timestamp, 10, 64); err != nil || now.Sub(time.Unix(seconds, 0)).Abs() > clockTolerance {
		return errors.New("the timestamp is off by more than 5 minutes; check the clocks of the application and its sidecar")
	}
	return nil
}

func (v verifier) matches(signatures, prefix string, body []byte) bool {
	for _, key := range v.keys {
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte(prefix))
		mac.Write(body)
		expected := base64.StdEncoding.AppendEncode([]byte("v1,"), mac.Sum(nil))
		for signature := range strings.FieldsSeq(signatures) {
			if hmac.Equal([]byte(signature), expected) {
				return true
			}
		}
	}
	return false
}
