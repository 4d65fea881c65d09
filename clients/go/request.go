package malote

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"mime/multipart"
	"net/http"
	"slices"
	"strings"
)

// restoreBody lets the route read the body, and returns what identifies it. That may be a form that middleware has
// parsed: without their bodies, different requests would be repeats.
func restoreBody(r *http.Request, body []byte) ([]byte, error) {
	// a decoder may leave the final line break
	isConsumed := len(body) == 0 && r.ContentLength != 0 || len(bytes.TrimSpace(body)) == 0 && int64(len(body)) < r.ContentLength
	switch form := r.MultipartForm; {
	case !isConsumed:
	case form != nil && len(form.Value)+len(form.File) > 0:
		return digest(form)
	case form == nil && len(r.PostForm) > 0:
		body = []byte(r.PostForm.Encode())
	case form != nil || r.ContentLength > 0:
		return nil, errors.New("malote: middleware has consumed the request's body; it must restore Request.Body")
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	return body, nil
}

// digest is stored with requests, so its format must not change.
func digest(form *multipart.Form) ([]byte, error) {
	hash := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(form.Value)) {
		fmt.Fprintf(hash, "%+q %+q\n", name, form.Value[name])
	}
	for _, name := range slices.Sorted(maps.Keys(form.File)) {
		for _, part := range form.File[name] {
			fmt.Fprintf(hash, "%+q %+q %+q %d\n", name, part.Filename, part.Header.Get("Content-Type"), part.Size)
			file, err := part.Open()
			if err != nil {
				return nil, err
			}
			_, err = io.Copy(hash, file)
			if err := errors.Join(err, file.Close()); err != nil {
				return nil, err
			}
		}
	}
	return hash.Sum(nil), nil
}

// idempotencyKey joins repeated headers, which the database then refuses as malformed.
func idempotencyKey(header http.Header) any {
	for _, name := range []string{"Idempotency-Key", "X-Idempotency-Key"} {
		if values := header.Values(name); len(values) > 0 {
			return strings.ToValidUTF8(strings.Join(values, ", "), "\uFFFD")
		}
	}
	return nil
}

// target prefers the request line, which http.StripPrefix leaves unchanged.
func target(r *http.Request) string {
	uri := r.RequestURI
	if !strings.HasPrefix(uri, "/") {
		uri = r.URL.RequestURI()
	}
	return strings.ToValidUTF8(uri, "\uFFFD")
}
