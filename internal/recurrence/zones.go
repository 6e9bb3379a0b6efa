package recurrence

import (
	"archive/zip"
	_ "embed" // for packedZones
	"fmt"
	"io/fs"
	"os"
	"strings"
	"sync"
	"time"
	_ "time/tzdata" // for the variable TZ and for time.LoadLocation, in an image without zones
)

// packedZones is the IANA time zone database, which `make zones` updates. Go's own copy is up to a year old, and the
// system's may be older or missing. So every program of a release computes the same times.
//
//go:embed zones.zip
var packedZones string

var zoneFiles = sync.OnceValue(func() *zip.Reader {
	files, _ := zip.NewReader(strings.NewReader(packedZones), int64(len(packedZones))) // the tests read it
	return files
})

// zonesVariable is Go's variable for a folder or an archive with zones. They replace the packed ones.
const zonesVariable = "ZONEINFO"

// ZoneRelease names the time zones in use, for a log: their release, such as 2026f, or their path.
func ZoneRelease() string {
	if path := os.Getenv(zonesVariable); path != "" {
		return zonesVariable + "=" + path
	}
	return zoneFiles().Comment
}

// zones has the time zones that were loaded, by name.
var zones sync.Map

// Zone returns a zone of the IANA database. An empty name means UTC.
func Zone(name string) (*time.Location, error) {
	if zone, loaded := zones.Load(name); loaded {
		return zone.(*time.Location), nil
	}
	zone, err := loadZone(name)
	if err != nil || name == "Local" {
		return nil, fmt.Errorf("timeZone %.64q is not in the IANA time zone database", name)
	}
	zones.Store(name, zone)
	return zone, nil
}

func loadZone(name string) (*time.Location, error) {
	if name == "" || name == "UTC" || os.Getenv(zonesVariable) != "" {
		return time.LoadLocation(name)
	}
	data, err := fs.ReadFile(zoneFiles(), name)
	if err != nil {
		return nil, err
	}
	return time.LoadLocationFromTZData(name, data)
}

// offsetEnd returns a later time up to which a local time keeps its offset, or zero if it keeps it for ever.
func offsetEnd(local time.Time) time.Time {
	_, end := local.ZoneBounds()
	if !end.IsZero() && !end.After(local) { // beyond a zone's table, Go ends a leap year one day early
		return end.Add(24 * time.Hour)
	}
	return end
}

// WallTime returns a local time as if it were UTC, where no hour is skipped. It stands still while an hour
// comes again.
func WallTime(t time.Time) time.Time {
	now := asUTC(t)
	if changed, _ := t.ZoneBounds(); !changed.IsZero() {
		if before := asUTC(changed.Add(-time.Nanosecond)); before.After(now) {
			return before
		}
	}
	return now
}

func asUTC(t time.Time) time.Time {
	_, offset := t.Zone()
	return t.Add(time.Duration(offset) * time.Second).UTC()
}
