package metrics

import (
	"maps"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// series sends samples that share their labels.
type series struct {
	to     chan<- prometheus.Metric
	labels prometheus.Labels
}

// with returns series that have one more label.
func (s series) with(label, value string) series {
	s.labels = maps.Clone(s.labels)
	s.labels[label] = value
	return s
}

func (s series) send(name string, kind prometheus.ValueType, value float64, help string) {
	s.to <- prometheus.MustNewConstMetric(prometheus.NewDesc(name, help, nil, s.labels), kind, value)
}

func (s series) counter(name string, value int, help string) {
	s.send(name, prometheus.CounterValue, float64(value), help)
}

// flag sends a gauge that is 1 for true and 0 for false.
func (s series) flag(name string, value bool, help string) {
	n := 0
	if value {
		n = 1
	}
	gauge(s, name, n, help)
}

func (s series) conditions(name string, conditions []metav1.Condition, help string) {
	for _, c := range conditions {
		if c.Status != metav1.ConditionUnknown {
			s.with("condition", c.Type).with("reason", c.Reason).flag(name, c.Status == metav1.ConditionTrue, help)
		}
	}
}

type number interface{ int | int32 | int64 | float64 }

func gauge[T number](s series, name string, value T, help string) {
	s.send(name, prometheus.GaugeValue, float64(value), help)
}

// optional sends a gauge if its value is known.
func optional[T number](s series, name string, value *T, help string) {
	if value != nil {
		gauge(s, name, *value, help)
	}
}
