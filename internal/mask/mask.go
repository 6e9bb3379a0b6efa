// Package mask hides the secrets in texts that other programs have written, such as a handler's errors.
// The clients for Python and TypeScript have the same rules, and all three are tested with testdata/cases.json.
package mask

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// NamesVariable lists the environment variables that come from Secrets, separated by commas.
const NamesVariable = "WORKPULL_SECRET_VARIABLES"

const (
	hidden = "***"
	// shortest is the fewest bytes of a known secret. A shorter one would match parts of ordinary words.
	shortest = 6
)

// Parts of the rules. No rule may scan past a later start of itself and then fail, because the time would be quadratic.
const (
	name     = `(?:password|passwd|passphrase|pwd|[_-]pass|secret|token|authorization|cookie|(?:api|access|account|auth|private|secret|subscription)[_-]?key)`
	password = `(?:password|passwd|passphrase|pwd)`
	// strongName is hardly ever followed by a colon in a sentence, unlike "token".
	strongName = `(?:` + password + `|secret|(?:api|access|auth|private|secret)[_-]?(?:key|token))`
	// nextLine stands between a name and a value that YAML has on the next line.
	nextLine = `:(?: [|>]-?)?[ \t]{0,20}\r?\n[ \t]{1,20}`
	// moreWords follows the first of several words, and phraseEnd the last.
	moreWords = `(?: ` + letter + `{1,30}){1,11}`
	letter    = `[^\s"'\\.,;:=*()<\[\]{}]`
	phraseEnd = `\.?(?:[\r\n,;)\]}"']|$)`
	// prose is a word that shows several words to be a message, and no passphrase.
	prose = `(?:a|an|the|is|are|was|has|have|be|not?|too|must|should|can|could|does|did|may|will|of|to|for|in|at|or|bad|error|field|value|characters?` +
		`|required|missing|invalid|expired|failed|denied|refused|rejected|incorrect|wrong|unknown|expected|unexpected|cannot|empty|exceeded|closed|reset|unavailable)`
	// assigned stands between a name and the quotation mark of its value.
	assigned = `\\?["']? ?(?:=>|[:=]) ?b?`
	// word leaves out the punctuation at its end.
	word = `[^\s"']*[^\s"'\\.,:;)\]}]`
	// random has a digit beside a letter, unlike the words in "invalid token: expired".
	random = `(?:[\w+/=.~!@#$%^&*-]{4,}(?:[a-z]\d|\d[a-z])|[\w+/=.~!@#$%^&*-]*(?:[a-z]\d|\d[a-z])[\w+/=.~!@#$%^&*-]{4})(?:` + word + `)?`
	// next separates two arguments in a command line, or in a list of them.
	next = `(?:\\?["'], ?\\?["']| ["']?)`
	// plain is a few short words or numbers, such as customer_id.
	plain = `(?:[a-z]{1,12}|v?\d{1,4})(?:[_.:/-](?:[a-z]{1,12}|v?\d{1,4}))*`
)

// rule hides what its pattern matches between its two groups.
type rule struct {
	// hints are in lower case, and each match has one. Looking for them is a hundred times as fast as the pattern.
	hints   []string
	pattern *regexp.Regexp
}

func newRule(hints, before, secret, after string) rule {
	return rule{strings.Fields(hints), regexp.MustCompile(`(?i)(` + before + `)(?:` + secret + `)(` + after + `)`)}
}

func (r rule) apply(text string) string {
	var masked strings.Builder
	copied := 0
	for _, at := range r.pattern.FindAllStringSubmatchIndex(text, -1) {
		if !harmless.MatchString(text[at[0]:at[1]]) {
			masked.WriteString(text[copied:at[3]] + hidden)
			copied = at[4]
		}
	}
	return masked.String() + text[copied:]
}

const nameHints = "pass pwd secret token authorization cookie key"

var (
	// A password may have an unescaped slash, but a port with a path is none.
	urlPassword = newRule("@", `://[^\s"/:\[]*:`, `[^\s"/]+|\d*[^\s"/\d][^\s":]*`, `@`)

	rules = []rule{
		urlPassword,
		newRule("@", `https?://`, `[\w.~%-]{20,}`, `(?::[^\s/@]*)?@`),
		// urllib takes the password of a URL for a port.
		newRule("@", `(?:nonnumeric port|with base 10): '`, `[^\s']+`, `@`),
		// HTTP libraries quote a header that they refuse, which is usually a key with a line break.
		newRule("header", `header value:? b?'|headers\.(?:append|set): "`, `[^'"\n]+`, ``),
		newRule("@tcp(", `\w:`, `[^\s:]+`, `@tcp\(`),
		newRule(`? & \u0026`, `(?:\?|(?:(?:^|[ "'(])[a-z]{1,2})?&(?:amp;)?|\\u0026)[\w.%\[\]-]+=`, `[^\s"'&<>\\]*[^\s"'&<>\\.,:;)\]}]`, ``),
		newRule("authorization", `authorization\W{1,6}(?:basic|bearer|token) `, word, ``),
		newRule("bearer", `bearer `, `[\w+/=.~-]{16,}|`+random, ``),
		newRule(nameHints, name+assigned+`"`, `(?:[^"\\\n]|\\.){3,}`, ``),
		newRule(nameHints, name+assigned+`'`, `(?:[^'\\\n]|\\.){3,}`, ``),
		newRule(nameHints, name+assigned+`\\["']`, `[^\\\n]{3,}`, ``),
		newRule(nameHints, name+`=`, `[^\s"'\\>](?:`+word+`)?`, ``),
		// Several words are a passphrase if their name begins an entry, or if the first is long enough to be hidden anyway.
		newRule("pass pwd", `(?:^|[\n{,:])[ \t]{0,20}[\w.-]{0,30}`+password+`(?::[ \t]{1,20}|`+nextLine+`)`, letter+`{1,30}`+moreWords, phraseEnd),
		newRule("pass pwd", password+`:[ \t]{1,20}`, letter+`{6,30}`+moreWords, phraseEnd),
		newRule(nameHints, strongName+nextLine+`["']?`, `[^\s"']{2,200}[^\s"':]`, `["']?(?:[\r\n]|$)`),
		newRule("</", `<[\w:.-]{0,30}`+name+`(?: [^<>]{0,200})?>`, `(?:<!\[CDATA\[)?[^<]+`, `</[\w:.-]{0,30}`+name),
		newRule(nameHints, `\(b?["'][\w-]{0,30}`+name+`["'], ?b?["']`, `[^"'\n]{3,}`, `["']\)`),
		newRule(nameHints, name+`(?::| =) ?`, random, ``),
		newRule(nameHints, strongName+`:[ \t]{1,20}`, `[^\s"']{5}`+word, ``),
		// Go prints a struct or a map without a space after the colon, and a sentence has one.
		newRule(nameHints, name+`:\[?`, `[^\s"'\\:/\[\]{}](?:`+word+`)?`, ``),
		// A word that ends its phrase is a value, unlike the first of "token: not found".
		newRule(nameHints, name+`(?::| {1,20}=)[ \t]{1,20}`, `[^\s"'\\,;:()<\[\]{}]{2,64}[^\s"'\\,;:()<\[\]{}.]`, phraseEnd+`| \w{1,30}[:=]`),
		newRule(nameHints, name+`(?::| =)?[ \t]{1,20}`, `[a-z\d]{20}[\w+/=-]*`, ``),
		newRule("pass:", `-pass(?:in|out|word)?`+next+`pass:`, word, ``),
		newRule("jdbc:oracle", `jdbc:oracle:\w{1,10}:[^\s/@:]{1,128}/`, `[^\s@:]+`, `@`),
		newRule("--", `--[\w-]{0,30}`+name+next, `[^\s"'-][^\s"']{2}`+word, ``),
		newRule("-p", `(?:mysql|mariadb|mongo|sshpass|sqlcmd|login)[^\n]{0,200}?[ "']-p`+next+`?`, word, ``),
		newRule("redis-cli curl", `redis-cli[^\n]{0,200}?[ "']-a`+next+`|curl[^\n]{0,200}?[ "'](?:-[a-z]{0,5}u|--user)`+next+`[^\s"':]{0,100}:`, word, ``),
		newRule(".eyj sk- k_live_ ghp_ ghs_ github_pat_ glpat- xox hooks.slack webhooks/ bot",
			`\.eyJ|\b(?:sk-|[sr]k_live_|gh[ps]_|github_pat_|glpat-|xox[bp]-|hooks\.slack\.com/services/|discord\.com/api/webhooks/|bot\d{6,12}:)`, `[\w./-]{15,}[\w-]`, ``),
		newRule("key-----", `BEGIN [A-Z ]{0,20}PRIVATE KEY-----`, `[\s\\\w+/=]{16,}`, ``),
	}

	// harmless matches what a rule takes for a secret by mistake: R&D=5, max_token=4096, sk-learn-2.pkl and "api_key: missing".
	// So do "password: is too short" and a pair of fields' names. The head of a JSON Web Token stays too, since only the rest is secret.
	harmless = regexp.MustCompile(`(?i)^(?:[ "'(]?[a-z]{1,2}&[a-z]=.*|token[=:]\d{1,5}|token eyj\w+|sk-` + plain +
		`|[\s{,:]*[\w.-]*` + password + `:\s+(?:(?:\S+ )+` + prose + `(?: ` + letter + `+)*|` + prose + moreWords + `)` + phraseEnd +
		`|\(.*, ?["'][a-z_]*(?:name|user|mail|login|password|token|secret|_key|_id|confirm|confirmation|required|missing)\d?["']\)` +
		`|[\w-]+(?::| =)\s*\[?(?:required|missing|invalid|expired|undefined|unknown|expected|cannot|failed|timeout|context|connection|permission|environment|variable|parameter|header|string` +
		`|incorrect|mismatch|malformed|revoked|unauthorized|forbidden|unexpected|secrets|empty|unset|wrong|null|none|nil|true|false|eof|basic|bearer|token)(?:\.?[\r\n,;)\]}\x22']?| \w+[:=]))$`)

	// keyVariable matches a name that leaves open whether it has a secret, such as CACHE_KEY. A plain value is none.
	keyVariable    = regexp.MustCompile(`(?i)_key$`)
	plainValue     = regexp.MustCompile(`(?i)^` + plain + `$`)
	secretVariable = regexp.MustCompile(`(?i)(?:password|passwd|passphrase|secret|token|(?:api|access|auth|private|secret|signing|encryption|master)_?key|_(?:pass|pwd|key_base|credentials|webhook|webhook_url))$`)
	// commonWord matches the usual passwords of test databases. Hiding one would reveal it, and take a rule its sign.
	commonWord = regexp.MustCompile(`(?i)^(?:postgres|` + name + `)$`)
	// path matches a value that names the file of a secret.
	path = regexp.MustCompile(`^\.{0,2}/[a-z]+/`)
)

// Secrets are known values, the longest first. Without any, only the rules apply.
type Secrets []string

// InEnvironment returns the values of the variables that NamesVariable lists or whose names suggest a secret,
// and the passwords in the URLs of all. Each line of a value counts by itself, because logs are masked line by line.
func InEnvironment(environment map[string]string) Secrets {
	var all Secrets
	listed := strings.Split(environment[NamesVariable], ",")
	for variable, value := range environment {
		suggested := secretVariable.MatchString(variable) || keyVariable.MatchString(variable) && !plainValue.MatchString(value)
		if slices.Contains(listed, variable) || suggested && !path.MatchString(value) {
			for line := range strings.Lines(value) {
				all = append(all, strings.TrimSpace(line))
			}
		}
		if at := urlPassword.pattern.FindStringSubmatchIndex(value); at != nil {
			all = append(all, value[at[3]:at[4]])
		}
	}
	slices.SortFunc(all, func(a, b string) int { return cmp.Or(len(b)-len(a), cmp.Compare(a, b)) })
	return slices.DeleteFunc(slices.Compact(all), func(value string) bool { return len(value) < shortest || commonWord.MatchString(value) })
}

// Text replaces with *** what looks like a secret. Its time is linear in the text's length.
// A text must be masked before it is cut, because a rule needs what stands around the secret.
func Text(text string) string {
	lower := strings.ToLower(text)
	for _, r := range rules {
		if slices.ContainsFunc(r.hints, func(hint string) bool { return strings.Contains(lower, hint) }) {
			text = r.apply(text)
		}
	}
	return text
}

// Text is like the function [Text], and also replaces the known values.
func (s Secrets) Text(text string) string {
	for _, value := range s {
		text = strings.ReplaceAll(text, value, hidden)
	}
	return Text(text)
}

// Error returns an error with the masked text of err, which it wraps. It returns nil for nil.
func (s Secrets) Error(err error) error {
	if err == nil {
		return nil
	}
	return &maskedError{s.Text(fmt.Sprint(err)), err} // fmt survives a method Error that panics
}

type maskedError struct {
	text  string
	cause error
}

func (e *maskedError) Error() string { return e.text }
func (e *maskedError) Unwrap() error { return e.cause }
