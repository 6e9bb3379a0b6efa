package intake

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"encoding/json"
	"net/http"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

// outcomes answers with a page of the jobs of a tag, and their results. The page takes the room of the largest possible
// one while it is read, and then that of its own bytes.
func (h *resultHandler) outcomes(w http.ResponseWriter, r *http.Request) {
	ctx, release := h.jobs.WithTimeout(r.Context())
	defer release()
	weight := h.weight(workpull.OutcomesBytes + h.maxBytes)
	if h.sending.Acquire(ctx, weight) != nil {
		h.views.refusalOf(jobs.ErrDownloadsFull).write(w)
		return
	}
	defer func() { h.sending.Release(weight) }()
	if err := h.jobs.AwaitMemory(ctx, int(h.largest.Load())); err != nil {
		h.views.refusalOf(err).write(w)
		return
	}
	page, ok := querySelection(h.views, w, r, h.jobs.Outcomes, func(f *job.Filter) (refused *reply) {
		if f.Join, refused = workerJobOf(r.Header); f.Join == job.NoParent {
			f.Join = ""
		}
		return refused
	})
	if !ok {
		return
	}
	text := newOutcomesText(page, warningsOf(w, nil))
	h.noteSize(text.bytes)
	kept := min(weight, h.weight(int64(text.bytes)))
	h.sending.Release(weight - kept)
	weight = kept
	text.write(w)
}

// outcomesText is the JSON of a page of outcomes. Its results are encoded only while they are written, because the
// encoder would copy each of them several times.
type outcomesText struct {
	texts, results [][]byte // each result follows the text with its index
	bytes          int      // in memory
	length         int      // of the JSON
}

func newOutcomesText(page job.Outcomes, ignored warnings) (t outcomesText) {
	text := bytes.NewBufferString(`{"outcomes":[`)
	encoder := json.NewEncoder(text)
	encoder.SetEscapeHTML(false)
	add := func(before string, value any, cut string) {
		text.WriteString(before)
		_ = encoder.Encode(value) // every answer can be encoded
		text.Truncate(text.Len() - len(cut+"\n"))
	}
	endText := func(result []byte) {
		t.texts, t.results = append(t.texts, bytes.Clone(text.Bytes())), append(t.results, result)
		t.bytes, t.length = t.bytes+text.Len()+len(result), t.length+text.Len()+base64.StdEncoding.EncodedLen(len(result))
		text.Reset()
	}
	separator := ""
	for _, o := range page.Outcomes {
		result := o.Body
		o.Body = nil
		if add(separator, o, "}"); len(result) > 0 {
			text.WriteString(`,"base64":"`)
			endText(result)
			text.WriteByte('"')
		}
		text.WriteByte('}')
		separator = ","
	}
	if text.WriteByte(']'); page.Next != "" {
		add(`,"next":`, page.Next, "")
	}
	if len(ignored) > 0 {
		add(`,"warnings":`, ignored, "")
	}
	text.WriteString("}\n")
	endText(nil)
	return t
}

// write ignores errors, which mean that the client is gone.
func (t *outcomesText) write(w http.ResponseWriter) {
	beginJSON(w, http.StatusOK, t.length)
	out := bufio.NewWriterSize(downloader{w}, min(t.length, smallResult))
	for i, text := range t.texts {
		_, _ = out.Write(text)
		encoder := base64.NewEncoder(base64.StdEncoding, out)
		_, _ = encoder.Write(t.results[i])
		_ = encoder.Close()
	}
	_ = out.Flush()
}
