package wanted

// Similar reports whether a name lacks the usual ending of a known one, or differs in up to two adjacent letters.
func Similar(known, typed string) bool {
	if known == typed+"seconds" || known+"seconds" == typed || known == typed+"ref" {
		return true
	}
	if min(len(known), len(typed)) < 4 {
		return false
	}
	for known != "" && typed != "" && known[0] == typed[0] {
		known, typed = known[1:], typed[1:]
	}
	for known != "" && typed != "" && known[len(known)-1] == typed[len(typed)-1] {
		known, typed = known[:len(known)-1], typed[:len(typed)-1]
	}
	return len(known)+len(typed) <= 2 || len(known) == 2 && len(typed) == 2 && known[0] == typed[1] && known[1] == typed[0]
}
