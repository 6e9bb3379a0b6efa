package agent

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/node"
)

// settings are those that the agent of an HTTP or pull handler has besides the settings of a worker.
type settings struct {
	Kind           string      `env:"WORKPULL_HANDLER" envDefault:"http" oneof:"http,pull" from:"spec.worker.handler" usage:"whether the agent posts jobs to the handler, or the handler asks for them"`
	Port           int         `env:"WORKPULL_HANDLER_PORT" envDefault:"8080" min:"1" max:"65535" from:"spec.worker.handler.http.port" usage:"port on which an HTTP handler listens"`
	Path           string      `env:"WORKPULL_HANDLER_PATH" envDefault:"/" from:"spec.worker.handler.http.path" usage:"path, with an optional query, to which jobs are posted"`
	KeepAlive      bool        `env:"WORKPULL_HANDLER_KEEP_ALIVE" envDefault:"false" from:"spec.worker.handler.http.keepAlive" usage:"whether a connection to an HTTP handler is used for several jobs"`
	ReadyPath      string      `env:"WORKPULL_HANDLER_READY_PATH" from:"spec.worker.handler.http.readyPath" usage:"path that must answer a GET with 2xx before a job is posted"`
	UnavailableOn  statusCodes `env:"WORKPULL_HANDLER_UNAVAILABLE_ON" want:"a JSON list of status codes from 400 to 599" from:"spec.worker.handler.http.unavailableOn" usage:"answers that mean that an HTTP handler is unavailable"`
	FailOn         failOn      `env:"WORKPULL_HANDLER_FAIL_ON" want:"a JSON object with the strings field and value" from:"spec.worker.handler.http.failOn" usage:"field of a 2xx that fails the attempt"`
	Headers        poolHeader  `env:"WORKPULL_HANDLER_HEADERS" want:"a JSON object of strings" from:"spec.worker.handler.http.headers" usage:"headers of each request to an HTTP handler"`
	ConfirmOnClose bool        `env:"WORKPULL_HANDLER_CONFIRM_ON_CLOSE" envDefault:"false" from:"spec.worker.handler.http.confirmOnClose" usage:"whether a 2xx without a length is complete even if its server ends with it"`
	PullPort       int         `env:"WORKPULL_PULL_PORT" envDefault:"8082" min:"1" max:"65535" from:"operator" usage:"port of 127.0.0.1 on which a pull handler asks for jobs"`
	ServeFile      string      `env:"WORKPULL_SERVE_FILE" from:"operator" usage:"file that a program creates if it uses serve; its jobs then go only to the port of serve"`
	ServePort      int         `env:"WORKPULL_SERVE_PORT" envDefault:"8082" min:"1" max:"65535" from:"operator" usage:"port of 127.0.0.1 on which serve listens"`
	HungFile       string      `env:"WORKPULL_HUNG_FILE" from:"operator" usage:"file in which the agent records a hung handler; while it exists, the agent exits at its start"`

	StopsOnClose        bool `env:"WORKPULL_HANDLER_STOPS_ON_CLOSE" envDefault:"false" from:"spec.worker.handler.http.stopsOnClose" usage:"whether the server stops a job when its connection closes"`
	IgnoresCancellation bool `env:"WORKPULL_HANDLER_IGNORES_CANCELLATION" envDefault:"false" from:"spec.worker.handler.http.ignoresCancellation" usage:"whether the connection of a canceled or timed-out job stays open even for such a server"`
}

// Complete checks the paths, and encodes them for a request line.
func (s *settings) Complete() (err error) {
	if s.Path, err = requestURI(podenv.HandlerPath, s.Path); err == nil && s.ReadyPath != "" {
		s.ReadyPath, err = requestURI(podenv.HandlerReadyPath, s.ReadyPath)
	}
	return err
}

func requestURI(setting, path string) (string, error) {
	target, err := url.ParseRequestURI(path)
	if err != nil || !strings.HasPrefix(path, "/") || strings.ContainsAny(path, " #") {
		return "", &node.SettingError{Setting: setting, Value: path, Want: "a URL path such as /jobs"}
	}
	return target.RequestURI(), nil
}

type statusCodes []int

func (c *statusCodes) UnmarshalText(text []byte) error {
	err := json.Unmarshal(text, (*[]int)(c))
	if slices.ContainsFunc(*c, func(code int) bool { return code < 400 || code > 599 }) {
		return errors.New("a status code is out of range")
	}
	return err
}

// poolHeader has the headers that a pool sets for all requests.
type poolHeader http.Header

func (h *poolHeader) UnmarshalText(text []byte) error {
	var values map[string]string
	err := json.Unmarshal(text, &values)
	*h = poolHeader{}
	for name, value := range values {
		http.Header(*h).Set(name, value)
	}
	return err
}

// failOn is a field of a JSON response, and the value that means a failure. Without a field, it is off.
type failOn struct{ Field, Value string }

func (f *failOn) UnmarshalText(text []byte) error {
	err := json.Unmarshal(text, (*struct{ Field, Value string })(f))
	if f.Field == "" {
		return errors.New("the field is missing")
	}
	return err
}
