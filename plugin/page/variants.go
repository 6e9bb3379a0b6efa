package page

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/workpull/operator/job"
)

// shownPlaces bounds the varying words of a pattern that a confirmation shows, and shownWords the forms of each.
const shownPlaces, shownWords = 3, 4

// variants are the words that jobs have at one place of their pattern. A pattern can join different causes, such as
// "port 25" and "port 5432", and the user must see that before a change.
type variants struct {
	// Words has the most frequent first. More counts the words that it leaves out.
	Words []wordCount
	More  int
}

type wordCount struct {
	Word string
	Jobs int
}

// variantsOf returns the places at which the reasons of each pattern differ. Those with the fewest words come first,
// because they most probably tell causes apart.
func variantsOf(jobs []job.Info) map[string][]variants {
	places := map[string][]map[string]int{}
	for i := range jobs {
		pattern := jobs[i].Pattern()
		masked, words := strings.Fields(pattern), strings.Fields(jobs[i].Reason)
		if len(masked) != len(words) { // an id with spaces has become one word
			continue
		}
		if places[pattern] == nil {
			places[pattern] = make([]map[string]int, len(words))
		}
		for n, counts := range places[pattern] {
			if !strings.Contains(masked[n], "*") {
				continue
			}
			if counts == nil {
				places[pattern][n] = map[string]int{}
			}
			places[pattern][n][words[n]]++
		}
	}
	all := map[string][]variants{}
	for pattern, its := range places {
		its = slices.DeleteFunc(its, func(counts map[string]int) bool { return len(counts) < 2 })
		slices.SortStableFunc(its, func(a, b map[string]int) int { return len(a) - len(b) })
		for _, counts := range its[:min(len(its), shownPlaces)] {
			all[pattern] = append(all[pattern], mostFrequent(counts))
		}
	}
	return all
}

func mostFrequent(counts map[string]int) variants {
	words := slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) })
	v := variants{More: max(0, len(words)-shownWords)}
	for _, word := range words[:len(words)-v.More] {
		v.Words = append(v.Words, wordCount{word, counts[word]})
	}
	return v
}
