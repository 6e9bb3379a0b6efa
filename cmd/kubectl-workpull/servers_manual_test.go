package main

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var servers = flag.String("servers", "", "the folder in which make test-servers has installed the servers")

// app is a server of docs/guides/handlers.md or docs/guides/models.md.
type app struct {
	command, settings string
	file, route       string
	setup             string // a shell script that creates the rest of the project
	pool              string // the pool's fields, with worker left open for the handler
}

// setups create projects with the guards of production. The model has random weights and a token for each byte.
var setups = map[string]string{
	"Django": `django-admin startproject shop . && cat >> shop/settings.py <<END
DEBUG = False
ALLOWED_HOSTS = ["shop.example.com"]
SECURE_SSL_REDIRECT = True
END`,
	"Express": `ln -s "$SERVERS/node_modules" .`,
	"Rails": `mkdir -p app/controllers && cat > config.ru <<END
ENV["RAILS_ENV"] = "production"
ENV["SECRET_KEY_BASE"] = "test"
require "rails"
require "action_controller/railtie"
class Shop < Rails::Application
  config.load_defaults 6.1
  config.eager_load = true
  config.consider_all_requests_local = false
  config.force_ssl = true
  config.hosts << "shop.example.com"
  routes.append { post "/jobs", to: "jobs#create" }
end
run Shop.initialize!
END`,
	"llama.cpp": `python3 <<END
import gguf, numpy
size, tokens = 64, ["<unk>", "<s>", "</s>"] + [f"<0x{byte:02X}>" for byte in range(256)]
model = gguf.GGUFWriter("model.gguf", "llama")
model.add_context_length(512)
model.add_embedding_length(size)
model.add_feed_forward_length(size)
model.add_block_count(1)
model.add_head_count(1)
model.add_layer_norm_rms_eps(1e-5)
model.add_tokenizer_model("llama")
model.add_token_list(tokens)
model.add_token_types([gguf.TokenType.CONTROL] * 3 + [gguf.TokenType.BYTE] * 256)
shapes = {"token_embd": (len(tokens), size), "output_norm": size, "blk.0.attn_norm": size, "blk.0.ffn_norm": size}
shapes |= {"blk.0." + name: (size, size) for name in "attn_q attn_k attn_v attn_output ffn_gate ffn_up ffn_down".split()}
for name, shape in shapes.items():
    model.add_tensor(name + ".weight", numpy.random.default_rng(1).normal(0, 0.1, shape).astype("float32"))
model.write_header_to_file()
model.write_kv_data_to_file()
model.write_tensors_to_file()
END`,
}

// manualApps returns the manual's servers by name. It skips the test if they are not installed.
func manualApps(t *testing.T) map[string]app {
	t.Helper()
	if *servers == "" {
		t.Skip("run make test-servers")
	}
	const pool = "autoscaling: {minReplicas: 0, maxReplicas: 1}, worker: {concurrency: 2"
	apps := map[string]app{}
	examples := guideSection(t, "handlers.md", "Use a web framework")
	for _, name := range []string{"Django", "FastAPI", "Flask", "Express", "Rails", "PHP"} {
		text := firstMatch(t, examples, `(?s)\n### `+name+`\n(.*?)(?:\n### |$)`)
		apps[name] = app{
			command: strings.TrimSpace(firstMatch(t, text, "(?s)```sh\n(.*?)```")), settings: httpSettings(t, text),
			file: firstMatch(t, text, ", in `(.+?)`"), route: firstMatch(t, text, "(?s)```\\w+\n(.*?)```"),
			setup: setups[name], pool: pool,
		}
	}
	text := guideSection(t, "models.md", "Run a model server")
	forShell := strings.NewReplacer(", ", " ", "$(", "${", ")", "}")
	apps["llama.cpp"] = app{
		command: forShell.Replace(firstMatch(t, text, `command: \[(.+)]`)), settings: httpSettings(t, text),
		setup: setups["llama.cpp"], pool: pool,
	}
	return apps
}

// guideSection returns the text under a second-level heading of a guide.
func guideSection(t *testing.T, page, heading string) string {
	t.Helper()
	text, err := os.ReadFile("../../docs/guides/" + page)
	require.NoError(t, err)
	return firstMatch(t, string(text), `(?s)\n## `+heading+`\n(.*?)(?:\n## |$)`)
}

// firstMatch returns the first group of a pattern, which must match.
func firstMatch(t *testing.T, text, pattern string) string {
	t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(text)
	require.NotNil(t, match, "nothing matches %s", pattern)
	return match[1]
}

// httpSettings returns the first block of handler.http as one line of YAML.
func httpSettings(t *testing.T, text string) string {
	t.Helper()
	if !strings.Contains(text, "http:\n") {
		return "{}"
	}
	indent := firstMatch(t, text, `http:\n( +)`)
	block := firstMatch(t, text, `http:\n((?:`+indent+`.+\n)+)`)
	return "{" + strings.ReplaceAll(strings.TrimSpace(block), "\n"+indent, ", ") + "}"
}

// with replaces text in all parts of the app. The arguments are pairs of a regular expression, which must match, and its replacement.
func (a app) with(t *testing.T, pairs ...string) app {
	t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		before := a
		for _, part := range []*string{&a.command, &a.settings, &a.route, &a.setup} {
			*part = regexp.MustCompile(pairs[i]).ReplaceAllLiteralString(*part, pairs[i+1])
		}
		require.NotEqual(t, before, a, "nothing matches %s", pairs[i])
	}
	return a
}

// start runs the app in local mode. Each job has one attempt, so a charged attempt makes it dead.
func (a app) start(t *testing.T) *plugin {
	t.Helper()
	dir := t.TempDir()
	setup := exec.CommandContext(t.Context(), "sh", "-c", a.setup)
	setup.Dir, setup.Env = dir, append(os.Environ(), "SERVERS="+*servers)
	output, err := setup.CombinedOutput()
	require.NoError(t, err, "%s", output)
	if a.file != "" {
		require.NoError(t, os.WriteFile(filepath.Join(dir, a.file), []byte(a.route), 0o600))
	}
	manifests := projectWith(t, "delivery: {maxAttempts: 1, backoff: {initial: 10ms}}", a.pool+", handler: {http: "+a.settings+"}}")
	// -n leaves out Debian's php.ini, which PHP's own images lack.
	p := start(t, manifests, "--env=APP="+dir, `--run=mailers=cd "$APP"; `+strings.Replace(a.command, "php ", "php -n ", 1))
	p.awaitProducer(0)
	return p
}
