// Package browser drives a headless Chromium through ChromeDriver. A test needs a dozen requests of the
// WebDriver protocol. A library for that would become a dependency of the module that workers import.
package browser

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/plugin/dev/process"
)

// Keys for Press.
const (
	Tab   = "\uE004"
	Enter = "\uE007"
)

// Browser is one tab.
type Browser struct {
	t       testing.TB
	session string // its URL
}

// Start starts a browser that ends with the test. The test fails if a script has failed or a policy was violated.
func Start(t testing.TB) *Browser {
	t.Helper()
	chromedriver := programs.Path(t, programs.ChromeDriver)
	// Chromium puts a socket there, whose path must be short.
	home, err := os.MkdirTemp("", "browser")
	require.NoError(t, err)
	var port atomic.Pointer[string]
	driver, err := process.Start(process.Command{Args: []string{"env", "HOME=" + home, "TMPDIR=" + home, chromedriver, "--port=0"}}, func(line string) {
		if _, number, ok := strings.Cut(line, "started successfully on port "); ok {
			port.Store(new(strings.TrimSuffix(number, ".")))
		}
	})
	require.NoError(t, err)
	t.Cleanup(func() {
		driver.Stop(0)
		_ = os.RemoveAll(home) // a crash handler of Chromium may still write there
	})
	await.True(t, "ChromeDriver listens", func() bool {
		exit, ended := driver.Ended()
		require.False(t, ended, "chromedriver has ended: %s", exit)
		return port.Load() != nil
	})

	arguments := []string{"--headless", "--hide-scrollbars", "--disable-gpu", "--disable-background-networking", "--disable-component-update", "--no-proxy-server"}
	if os.Geteuid() == 0 {
		arguments = append(arguments, "--no-sandbox") // it does not start as root otherwise
	}
	b := &Browser{t: t, session: "http://127.0.0.1:" + *port.Load() + "/session"}
	var created struct{ SessionID string }
	b.must("", object{"capabilities": object{"alwaysMatch": object{
		"goog:chromeOptions": object{"args": arguments}, "goog:loggingPrefs": object{"browser": "SEVERE"},
	}}}, &created)
	b.session += "/" + created.SessionID
	b.Resize(1280, 800)
	t.Cleanup(func() {
		var entries []struct{ Source, Message string }
		b.must("/se/log", object{"type": "browser"}, &entries)
		for _, e := range entries {
			if e.Source != "network" { // tests stop servers and ask for bad addresses
				t.Errorf("the browser reports: %s", e.Message)
			}
		}
	})
	return b
}

type object = map[string]any

// post sends a command, and decodes its value unless into is nil.
func (b *Browser) post(path string, body, into any) error {
	text, err := json.Marshal(body)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), await.Patience)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, b.session+path, bytes.NewReader(text))
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	var answer struct{ Value json.RawMessage }
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %.300s", path, answer.Value)
	}
	if into == nil {
		return nil
	}
	return json.Unmarshal(answer.Value, into)
}

func (b *Browser) must(path string, body, into any) {
	b.t.Helper()
	require.NoError(b.t, b.post(path, body, into))
}

// devTools sends a command of Chromium's own protocol.
func (b *Browser) devTools(command string, parameters object, into any) {
	b.t.Helper()
	b.must("/goog/cdp/execute", object{"cmd": command, "params": parameters}, into)
}

// Open loads a document.
func (b *Browser) Open(url string) {
	b.t.Helper()
	b.must("/url", object{"url": url}, nil)
}

// Back presses the browser's own Back button.
func (b *Browser) Back() {
	b.t.Helper()
	b.must("/back", object{}, nil)
}

// Value returns the value of a JavaScript expression.
func (b *Browser) Value(expression string) (value any) {
	b.t.Helper()
	b.must("/execute/sync", object{"script": "return " + expression, "args": []any{}}, &value)
	return value
}

// Await waits until the elements of a CSS selector show a text that matches a regular expression.
// Each element is one line, with single spaces.
func (b *Browser) Await(selector, pattern string) {
	b.t.Helper()
	const script = `return [...document.querySelectorAll(arguments[0])].filter(e => e.checkVisibility()).map(e => e.innerText.replace(/\s+/g, " ").trim()).join("\n")`
	wanted := regexp.MustCompile(pattern)
	await.Until(b.t, selector+" shows "+pattern, func() error {
		var text string
		err := b.post("/execute/sync", object{"script": script, "args": []any{selector}}, &text)
		if err == nil && !wanted.MatchString(text) {
			err = fmt.Errorf("it shows %q, in the page %.2000q", text, b.Value("document.body.innerText"))
		}
		return err
	})
}

// Click waits for the first element of a CSS selector, and clicks on it.
func (b *Browser) Click(selector string) {
	b.t.Helper()
	await.Until(b.t, "a click on "+selector, func() error {
		var found map[string]string
		err := b.post("/element", object{"using": "css selector", "value": selector}, &found)
		for _, id := range found { // there is one
			err = b.post("/element/"+id+"/click", object{}, nil)
		}
		return err
	})
}

// Press types keys into the element that has the focus.
func (b *Browser) Press(keys string) {
	b.t.Helper()
	var actions []object
	for _, key := range keys {
		actions = append(actions, object{"type": "keyDown", "value": string(key)}, object{"type": "keyUp", "value": string(key)})
	}
	b.must("/actions", object{"actions": []object{{"type": "key", "id": "keyboard", "actions": actions}}}, nil)
}

// Resize sets the size of the page, in pixels.
func (b *Browser) Resize(width, height int) {
	b.t.Helper()
	b.devTools("Emulation.setDeviceMetricsOverride", object{"width": width, "height": height, "deviceScaleFactor": 1.5, "mobile": false}, nil)
}

// Scheme sets the colours that the user prefers: light or dark. It also stops animations.
func (b *Browser) Scheme(name string) {
	b.t.Helper()
	features := []object{{"name": "prefers-color-scheme", "value": name}, {"name": "prefers-reduced-motion", "value": "reduce"}}
	b.devTools("Emulation.setEmulatedMedia", object{"features": features}, nil)
}

// Screenshot writes what is visible to a PNG file.
func (b *Browser) Screenshot(path string) {
	b.t.Helper()
	var picture struct{ Data []byte }
	b.devTools("Page.captureScreenshot", object{}, &picture)
	require.NoError(b.t, os.WriteFile(path, picture.Data, 0o644))
}
