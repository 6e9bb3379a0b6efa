package scaling

import "time"

// due returns when the next idle timeout of a pool ends: that of an earlier need for more workers, or of the last
// arrival. It returns wakeAt if that is earlier, or if no such timeout limits the pool.
func (d *deciding) due(v *view, peaks []Wanted) time.Time {
	next := d.wakeAt
	if v.limit != IdleTime && v.limit != RecentArrival {
		return next
	}
	consider := func(since *time.Time) {
		if since == nil {
			return
		}
		if end := since.Add(v.Autoscaling.IdleTimeout); end.After(d.now) && (next.IsZero() || end.Before(next)) {
			next = end
		}
	}
	for i := range len(peaks) - 1 { // the last one is needed now
		consider(&peaks[i].Until)
	}
	if s := d.producer.Snapshot; s != nil {
		consider(s.LastArrival)
	}
	return next
}
