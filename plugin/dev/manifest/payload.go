package manifest

import (
	"encoding/json"
	"fmt"
	"math/big"
	"slices"
	"strings"

	yamltree "go.yaml.in/yaml/v3"
)

// checkPayloads refuses what would reach a handler otherwise than it was typed. The json and the header of a periodic
// entry have no schema that would notice it. The document must be one that parse accepts, so it has no circle of aliases.
func checkPayloads(document []byte, linesBefore int) error {
	var root yamltree.Node
	if yamltree.Unmarshal(document, &root) != nil { // some JSON is no YAML
		return nil
	}
	objects := slices.Concat(root.Content, itemsOf(valuesOf(root.Content, "items")))
	producers := slices.DeleteFunc(objects, func(object *yamltree.Node) bool {
		return !slices.ContainsFunc(valuesOf([]*yamltree.Node{object}, "kind"), func(kind *yamltree.Node) bool { return kind.Value == "Producer" })
	})
	entries := itemsOf(valuesOf(valuesOf(producers, "spec"), "periodic"))
	for _, payload := range append(valuesOf(entries, "json"), valuesOf(entries, "header")...) {
		if at, problem := changeIn(payload); at != nil {
			return fmt.Errorf("line %d: in a periodic entry, %s", linesBefore+at.Line, problem)
		}
	}
	return nil
}

// resolved returns the node that an alias stands for, or the node itself.
func resolved(n *yamltree.Node) *yamltree.Node {
	if n.Alias != nil {
		return n.Alias
	}
	return n
}

// valuesOf returns the values that some mappings have for a key, with those of the mappings that they merge.
func valuesOf(mappings []*yamltree.Node, key string) (values []*yamltree.Node) {
	for _, m := range mappings {
		for i := 1; m.Kind == yamltree.MappingNode && i < len(m.Content); i += 2 {
			switch name, value := m.Content[i-1], []*yamltree.Node{resolved(m.Content[i])}; {
			case name.Value == key:
				values = append(values, value...)
			case name.Tag == "!!merge":
				values = append(values, valuesOf(append(value, itemsOf(value)...), key)...)
			}
		}
	}
	return values
}

// itemsOf returns the items of some lists.
func itemsOf(lists []*yamltree.Node) (items []*yamltree.Node) {
	for _, list := range lists {
		for i := 0; list.Kind == yamltree.SequenceNode && i < len(list.Content); i++ {
			items = append(items, resolved(list.Content[i]))
		}
	}
	return items
}

// changeIn returns the first node of a payload that does not arrive as it was typed, or nil.
func changeIn(n *yamltree.Node) (at *yamltree.Node, problem string) {
	n = resolved(n)
	if read := readAs(n, "[%s]"); read != "" && !sameValue(n.Value, read[1:len(read)-1]) {
		return n, fmt.Sprintf("YAML reads %.64s as %.64s: put it in quotes if it is a text, or write it as JSON does", n.Value, read[1:len(read)-1])
	}
	names := map[string]bool{}
	for i, child := range n.Content {
		if n.Kind == yamltree.MappingNode && i%2 == 0 {
			name := resolved(child)
			if read := readAs(name, "{%s: 0}"); read != "" && read != fmt.Sprintf("{%q:0}", name.Value) {
				return child, fmt.Sprintf("YAML reads the name %.64s as %.64s: put it in quotes", name.Value, strings.TrimSuffix(read[1:], ":0}"))
			}
			if names[name.Value] {
				return child, fmt.Sprintf("the name %.64q appears twice, so its first value is lost: want each name once", name.Value)
			}
			names[name.Value] = true
		} else if at, problem := changeIn(child); at != nil {
			return at, problem
		}
	}
	return nil, ""
}

// readAs puts a scalar without quotes into a document, and returns the JSON that results. It returns "" for a node that
// stays a text in any case.
func readAs(n *yamltree.Node, format string) string {
	if n.Kind != yamltree.ScalarNode || n.Style != 0 || n.Value == "" || strings.ContainsFunc(n.Value, marksText) {
		return ""
	}
	value, err := parse(fmt.Appendf(nil, format, n.Value), 0)
	if err != nil {
		return ""
	}
	text, _ := json.Marshal(value) // it was read from JSON
	return string(text)
}

// marksText reports whether no number, boolean or null has a character.
func marksText(r rune) bool {
	return (r < '0' || r > '9') && (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && !strings.ContainsRune("+-._", r)
}

// sameValue reports whether a scalar was read as the text that was typed, or as the value that JSON gives it.
func sameValue(typed, read string) bool {
	if read[0] == '"' || strings.EqualFold(typed, read) {
		return true
	}
	exact, isNumber := new(big.Rat).SetString(typed)
	rounded, _ := new(big.Rat).SetString(read)
	return isNumber && json.Valid([]byte(typed)) && rounded != nil && exact.Cmp(rounded) == 0
}
