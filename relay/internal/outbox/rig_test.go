package outbox_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/pgurl"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/relay/internal/outbox"
	"github.com/workpull/operator/relay/internal/relay"
	"github.com/workpull/operator/relay/internal/relaytest"
)

func TestMain(m *testing.M) { os.Exit(pgtest.Main(m)) }

// These are parts of lines in the relay's log.
const (
	working  = "the relay is working"
	failure  = `"level":"ERROR"`
	advice   = `"advice"`
	setAside = "a row is set aside"
)

// never is the poll interval of a relay that only a notification wakes.
const never = time.Hour

const minimalTable = "CREATE TABLE workpull_outbox (id text, body bytea)"

// site is a database and a producer. A test and its subtests share it, because each takes a moment to start.
type site struct {
	url      string
	producer *relaytest.Producer
}

func newSite(t *testing.T, producerFlags ...string) site {
	t.Helper()
	return site{pgtest.Shared(t).Database(t), relaytest.NewProducer(t, producerFlags...)}
}

// rig is an application with a schema of its own, and the relay of its outbox. The producer has no worker.
type rig struct {
	site
	t      *testing.T
	schema string
	db     *pgx.Conn
	log    relaytest.Log

	// config is that of the relay. A test can change it before start.
	config   outbox.Config
	relayURL atomic.Value
	// source is that of the relay that was started last.
	source *outbox.Source
	// intercept, if set before start, gets each batch on its way to the producer.
	intercept func(w http.ResponseWriter, r *http.Request, producer http.Handler)
	// stopping is closed when the relay is told to stop.
	stopping chan struct{}
	watch    sync.Once
	// onClose is called before the source's Close.
	onClose func()
}

// watchedSource calls the hooks of a rig.
type watchedSource struct {
	*outbox.Source
	rig *rig
}

func (s *watchedSource) Run(ctx context.Context, to *relay.Producer) error {
	s.rig.watch.Do(func() { context.AfterFunc(ctx, func() { close(s.rig.stopping) }) })
	return s.Source.Run(ctx, to)
}

func (s *watchedSource) Close(ctx context.Context) error {
	s.rig.onClose()
	return s.Source.Close(ctx)
}

// rig runs statements in a new schema.
func (s site) rig(t *testing.T, statements ...string) *rig {
	t.Helper()
	r := &rig{site: s, t: t, schema: "app_" + strings.ToLower(rand.Text()), stopping: make(chan struct{}), onClose: func() {}}
	r.url += "&search_path=" + r.schema
	r.relayURL.Store(r.url)
	r.config = outbox.Config{Table: outbox.DefaultTable, PollInterval: 20 * time.Millisecond, Logger: r.log.Logger(),
		Database: func() (*pgurl.Config, error) { return pgurl.Parse(r.relayURL.Load().(string)) }}
	r.db = r.connect()
	r.exec("CREATE SCHEMA " + r.schema)
	for _, statement := range statements {
		r.exec(statement)
	}
	return r
}

func definitionOf(t *testing.T, name string) string {
	t.Helper()
	definition, err := outbox.Definition(name)
	require.NoError(t, err)
	return definition
}

// usual is rig with the usual definition before the statements.
func (s site) usual(t *testing.T, statements ...string) *rig {
	t.Helper()
	return s.rig(t, append([]string{definitionOf(t, outbox.DefaultTable)}, statements...)...)
}

// connect returns a connection of the application.
func (r *rig) connect() *pgx.Conn { return connect(r.t, r.url) }

func connect(t *testing.T, url string) *pgx.Conn {
	t.Helper()
	conn, err := pgx.Connect(await.Context(t), url+"&client_encoding=UTF8&default_query_exec_mode=simple_protocol")
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn
}

func (r *rig) exec(statements string) { r.t.Helper(); execOn(r.t, r.db, statements) }

func execOn(t *testing.T, conn *pgx.Conn, statements string) {
	t.Helper()
	_, err := conn.Exec(await.Context(t), statements)
	require.NoError(t, err, statements)
}

// query returns the only value of a query, as text.
func (r *rig) query(query string) (value string) {
	r.t.Helper()
	require.NoError(r.t, r.db.QueryRow(await.Context(r.t), "SELECT coalesce(("+query+")::text, '')").Scan(&value), query)
	return value
}

// until waits until a query has a value.
func (r *rig) until(query, want string) {
	r.t.Helper()
	await.Until(r.t, query+" is "+want, func() error {
		if got := r.query(query); got != want {
			return fmt.Errorf("it is %.300q", got)
		}
		return nil
	})
}

// leaves waits until the table has only the rows with these ids.
func (r *rig) leaves(ids ...string) {
	r.t.Helper()
	r.until("SELECT string_agg(id::text, ' ' ORDER BY id) FROM "+r.config.Table, strings.Join(ids, " "))
}

// reason waits until a row is set aside in the table.
func (r *rig) reason(id string) string {
	r.t.Helper()
	query := "SELECT relay_error FROM workpull_outbox WHERE id = '" + id + "'"
	r.until("("+query+") <> ''", "true")
	return r.query(query)
}

// role creates a role, and makes it that of the relay. ROLE_ in the statements stands for its name.
func (r *rig) role(statements string) {
	r.t.Helper()
	r.exec(strings.ReplaceAll("CREATE ROLE ROLE_; GRANT USAGE ON SCHEMA ROLE_ TO ROLE_; ALTER ROLE ROLE_ LOGIN PASSWORD 'secret';"+statements, "ROLE_", r.schema))
	r.logIn(r.schema, "secret")
}

func (r *rig) logIn(user, password string) {
	r.t.Helper()
	u, err := url.Parse(r.url)
	require.NoError(r.t, err)
	u.User = url.UserPassword(user, password)
	r.relayURL.Store(u.String())
}

// start starts the relay.
func (r *rig) start() (stop func()) {
	r.t.Helper()
	to := relay.Address{URL: r.producer.URL}
	if r.intercept != nil {
		target, err := url.Parse(to.URL)
		require.NoError(r.t, err)
		producer := httputil.NewSingleHostReverseProxy(target)
		proxy := httptest.NewServer(relaytest.Divert(func(w http.ResponseWriter, request *http.Request) { r.intercept(w, request, producer) }, producer))
		r.t.Cleanup(proxy.Close)
		to.URL = proxy.URL
	}
	r.source = outbox.New(r.config)
	if r.config.PollInterval == never {
		r.source.SetFirstPause(never)
	}
	return relaytest.Run(r.t, &watchedSource{Source: r.source, rig: r}, to, &r.log)
}

// afterFirstBatch calls a function when the producer has stored the first batch, before the relay learns of it. It returns
// the number of batches.
func (r *rig) afterFirstBatch(then func()) *atomic.Int32 {
	batches := new(atomic.Int32)
	r.intercept = func(w http.ResponseWriter, request *http.Request, producer http.Handler) {
		answer := httptest.NewRecorder()
		producer.ServeHTTP(answer, request)
		if batches.Add(1) == 1 {
			then()
		}
		maps.Copy(w.Header(), answer.Header())
		w.WriteHeader(answer.Code)
		_, _ = w.Write(answer.Body.Bytes())
	}
	return batches
}

// countBatches returns the number of batches that the relay has sent.
func (r *rig) countBatches() *atomic.Int32 { return r.afterFirstBatch(func() {}) }

// countConnections returns the number of times that the relay has begun to connect. It must be called before start.
func (r *rig) countConnections() *atomic.Int32 {
	connections, database := new(atomic.Int32), r.config.Database
	r.config.Database = func() (*pgurl.Config, error) {
		connections.Add(1)
		return database()
	}
	return connections
}

// body returns the content type and the body of a job.
func (r *rig) body(id string) (contentType, body string) {
	r.t.Helper()
	answer, err := r.producer.Admin.Send(await.Context(r.t), http.MethodGet, "/v1/jobs/"+url.PathEscape(id)+"/body", nil)
	require.NoError(r.t, err)
	require.NoError(r.t, answer.Err())
	return answer.Header.Get("Content-Type"), string(answer.Body)
}
