package pebble

import (
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/go-logr/logr"
)

// Option sets how a store is kept.
type Option func(*settings)

// settings of a store. Zero values mean the defaults; those of memory and reserve
// depend on the volume.
type settings struct {
	log     logr.Logger
	cache   int64
	memory  uint64
	page    int
	reserve uint64
	// maxMemory bounds the memory that follows from the volume's size.
	maxMemory uint64
	// ephemeral is the limit of WithEphemeralLimit, in bytes.
	ephemeral uint64
	// mergePause is that of WithMergePause, or nil.
	mergePause func()
	// noMerges keeps Pebble from merging tables while a restore checks the store.
	noMerges bool
	// What tests put in place of the real ones.
	fs       vfs.FS
	now      func() time.Time
	format   *format
	patience time.Duration
	sweeps   time.Duration
}

// Defaults of the options.
const (
	// DefaultCache is how much of the tables is kept in memory, in bytes.
	DefaultCache = 64 << 20
	// DefaultMemory is how much is collected in memory before it is written to
	// a table, in bytes; a 64th of the volume where that is less. Up to
	// four times as much is used while tables are written, and up to six times as
	// much for logs on the volume.
	DefaultMemory = 64 << 20
	// DefaultPage is how much of the payloads a Load returns, in bytes; the
	// other jobs come without their payloads.
	DefaultPage = 16 << 20
	// DefaultReserve is how much has to be free on the volume for a job to be
	// stored, in bytes; a quarter of the volume where that is less: room
	// for confirmations and for Pebble's tables.
	DefaultReserve = 256 << 20
)

// WithLogger sets where the store tells that it broke, that the disk is full or
// that writes wait. Without it nothing is told but by errors.
func WithLogger(log logr.Logger) Option { return func(s *settings) { s.log = log } }

// WithCache sets how much of the tables is kept in memory, in bytes, instead of
// DefaultCache.
func WithCache(bytes int64) Option { return func(s *settings) { s.cache = bytes } }

// WithMemory sets how much is collected in memory before it is written to a
// table, in bytes, instead of DefaultMemory. Jobs that are stored and done
// within it never get to a table.
func WithMemory(bytes uint64) Option { return func(s *settings) { s.memory = bytes } }

// WithMaxMemory replaces DefaultMemory, in bytes. Unlike WithMemory, it lets a small volume lower the size.
func WithMaxMemory(bytes uint64) Option { return func(s *settings) { s.maxMemory = bytes } }

// WithMergePause has the store call pause before each table that a merge writes in the background. Merges of large
// jobs make much garbage, so a program that is short of memory can delay them. Pause must not use the queue.
func WithMergePause(pause func()) Option { return func(s *settings) { s.mergePause = pause } }

// WithReserve sets how much has to be free on the volume for a job to be stored,
// in bytes, instead of DefaultReserve.
func WithReserve(bytes uint64) Option { return func(s *settings) { s.reserve = bytes } }

// complete puts the defaults in place.
func (s settings) complete() settings {
	if s.log.GetSink() == nil {
		s.log = logr.Discard()
	}
	if s.cache <= 0 {
		s.cache = DefaultCache
	}
	if s.page == 0 {
		s.page = DefaultPage
	}
	if s.fs == nil {
		s.fs = groupFS{vfs.Default}
	}
	if s.now == nil {
		s.now = time.Now
	}
	if s.format == nil {
		s.format = &current
	}
	if s.patience == 0 {
		s.patience = closePatience
	}
	if s.sweeps == 0 {
		s.sweeps = sweepInterval
	}
	return s
}
