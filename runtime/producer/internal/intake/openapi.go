package intake

import (
	"net/http"
	"sync"

	"sigs.k8s.io/yaml"
)

// serveOpenAPI returns the handler of an OpenAPI document in YAML. It converts the document at the first request,
// so that no start of the program waits for that. It adds no warnings, which would make the document invalid.
func serveOpenAPI(source []byte) http.HandlerFunc {
	convert := sync.OnceValues(func() ([]byte, error) { return yaml.YAMLToJSONStrict(source) })
	return func(w http.ResponseWriter, _ *http.Request) {
		document, err := convert()
		if err != nil {
			refusal(http.StatusInternalServerError, "convert the OpenAPI document: "+err.Error(), "a build with a valid openapi.yaml").write(w)
			return
		}
		writeJSON(w, http.StatusOK, document)
	}
}
