package malote

import (
	"encoding/json"
	"errors"
	"io/fs"
	"net/http/httptest"
	"testing"
	"unicode/utf8"
)

func TestAnyErrorHasDetailsInValidUTF8(t *testing.T) {
	for want, err := range map[string]error{"a\x00\ufffd": errors.New("a\x00\xff"), "<nil>": (*fs.PathError)(nil)} {
		w := httptest.NewRecorder()
		detailsOf(err).send(w)
		var got failureDetails
		if body := w.Body.Bytes(); !utf8.Valid(body) || json.Unmarshal(body, &got) != nil || got != (failureDetails{Message: want}) {
			t.Errorf("got %q, want the message %q", body, want)
		}
	}
}
