package scaling

import (
	"math"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
)

// growthNow is the greatest number of pods that behavior.scaleUp allows now.
func (v *view) growthNow(now time.Time) int {
	rules := v.Autoscaling.ScaleUp
	limit := upLimit(rules, v.base, v.last.Events, now)
	if window(rules) > 0 {
		needed := v.base
		if v.known {
			needed = max(needed, v.last.Lows[0].Count)
		}
		limit = min(limit, needed)
	}
	return max(limit, v.bounds.min.pods)
}

// upLimit is the greatest number of pods that the policies allow now.
func upLimit(rules *autoscalingv2.HPAScalingRules, current int, events []Event, now time.Time) int {
	return max(policyLimit(rules, 1, current, events, now), current)
}

// downLimit is the least number of pods that the policies allow now.
func downLimit(rules *autoscalingv2.HPAScalingRules, current int, events []Event, now time.Time) int {
	return min(max(policyLimit(rules, -1, current, events, now), 0), current)
}

// policyLimit is how far the policies let a pool go up (sign 1) or down (sign -1). It is calculated as by the
// HorizontalPodAutoscaler: each policy allows a change from the number at the start of its period.
func policyLimit(rules *autoscalingv2.HPAScalingRules, sign, current int, events []Event, now time.Time) int {
	if rules != nil && selects(rules, autoscalingv2.DisabledPolicySelect) {
		return current
	}
	limit := sign * math.MaxInt
	for i, policy := range orZero(rules).Policies {
		before, change := float64(atPeriodStart(policy, current, events, now)), float64(sign)*float64(policy.Value)
		allowed := before + change
		if percent := policy.Type == autoscalingv2.PercentScalingPolicy; percent && sign < 0 {
			allowed = before * (1 + change/100)
		} else if percent {
			// The result is rounded up, so that a small number can grow. Zero counts as one,
			// which a HorizontalPodAutoscaler does not need: it never scales from zero.
			allowed = math.Ceil(max(before, 1) * (1 + change/100))
		}
		if n := int(allowed); i == 0 || selects(rules, autoscalingv2.MinChangePolicySelect) == (sign*n < sign*limit) {
			limit = n
		}
	}
	return limit
}

func selects(rules *autoscalingv2.HPAScalingRules, policy autoscalingv2.ScalingPolicySelect) bool {
	return rules.SelectPolicy != nil && *rules.SelectPolicy == policy
}

// atPeriodStart is the number of pods at the start of the policy's period.
func atPeriodStart(policy autoscalingv2.HPAScalingPolicy, current int, events []Event, now time.Time) int {
	cutoff := now.Add(-seconds(policy.PeriodSeconds))
	for _, e := range events {
		if e.At.After(cutoff) {
			current -= e.Change
		}
	}
	return current
}

// longestPeriod is the longest period of all policies. Changes are remembered for as long.
func longestPeriod(all ...*autoscalingv2.HPAScalingRules) time.Duration {
	var longest time.Duration
	for _, rules := range all {
		for _, policy := range orZero(rules).Policies {
			longest = max(longest, seconds(policy.PeriodSeconds))
		}
	}
	return longest
}

func window(rules *autoscalingv2.HPAScalingRules) time.Duration {
	return seconds(orZero(orZero(rules).StabilizationWindowSeconds))
}

func seconds(n int32) time.Duration { return time.Duration(n) * time.Second }
