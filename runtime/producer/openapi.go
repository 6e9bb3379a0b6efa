package producer

import (
	_ "embed"
	"net/http"
	"sync"

	"sigs.k8s.io/yaml"
)

//go:embed openapi.yaml
var openAPIYAML []byte

// openAPIJSON converts the document at its first use, so that no start of the program waits for it.
var openAPIJSON = sync.OnceValues(func() ([]byte, error) { return yaml.YAMLToJSONStrict(openAPIYAML) })

// serveOpenAPI answers with the OpenAPI document. It adds no warnings, which would make the document invalid.
func serveOpenAPI(w http.ResponseWriter, _ *http.Request) {
	document, err := openAPIJSON()
	if err != nil {
		deny(w, http.StatusInternalServerError, "convert the OpenAPI document: "+err.Error(), "a build with a valid openapi.yaml")
		return
	}
	writeJSON(w, http.StatusOK, document)
}
