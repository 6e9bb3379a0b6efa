package manifest

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	yamltree "go.yaml.in/yaml/v3"
)

// checkPayloads refuses what would reach a handler otherwise than it was typed. The json and the header of a periodic
// entry have no schema that would notice it. The document must be one that parse accepts, so it has no circle of aliases.
func checkPayloads(document []byte, linesBefore int) error {
	var root yamltree.Node
	if json.Valid(document) { // YAML lacks two of its escapes, and allows fewer tabs
		document = []byte(strings.NewReplacer(`\\`, `\\`, `\/`, `/`, `\ud`, `\\ud`, `\uD`, `\\uD`, "\t", " ").Replace(string(document)))
	}
	if yamltree.Unmarshal(document, &root) != nil {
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

const sendAsText = "send the body as text, with contentType: application/json"

// changeIn returns the first node of a payload that does not arrive as it was typed, or nil.
func changeIn(n *yamltree.Node) (at *yamltree.Node, problem string) {
	n = resolved(n)
	if n.Style&yamltree.TaggedStyle != 0 && n.Tag != "!!str" {
		return n, fmt.Sprintf("YAML reads %.64s as a tag: remove it, or put the value in quotes if it is a text", n.Tag)
	}
	if list := readAs(n, "[%s]"); list != "" {
		if read := list[1 : len(list)-1]; read[0] != '"' && !strings.EqualFold(n.Value, read) {
			return n, fmt.Sprintf("YAML reads %.64s as %.64s: put it in quotes if it is a text, write %.64[2]s if you mean that, or %s", n.Value, read, sendAsText)
		}
	}
	names := map[string]bool{}
	for i, child := range n.Content {
		if n.Kind == yamltree.MappingNode && i%2 == 0 {
			if problem := changeOfField(resolved(child), resolved(n.Content[i+1]), names); problem != "" {
				return child, problem
			}
		} else if child.Tag == "!!null" && child.Value == "" {
			return child, "YAML reads an empty item as null: put a text that begins with # in quotes, or write null"
		} else if at, problem := changeIn(child); at != nil {
			return at, problem
		}
	}
	return nil, ""
}

// changeOfField says why a field does not arrive under its name, or returns "". It adds the name to those of its object.
func changeOfField(name, value *yamltree.Node, names map[string]bool) string {
	switch read := readAs(name, "{%s: 0}"); {
	case value.Tag == "!!null" && value.Value == "":
		return fmt.Sprintf("YAML reads %.64q as a name without a value: put a space after each colon, and put a text with a comma or # in quotes", name.Value)
	case value.Tag == "!!null":
		return fmt.Sprintf("kubectl apply removes the field %.64q, because it is null: leave it out, or %s", name.Value, sendAsText)
	case read != "" && read != fmt.Sprintf("{%q:0}", name.Value):
		return fmt.Sprintf("YAML reads the name %.64s as %.64s: put it in quotes", name.Value, strings.TrimSuffix(read[1:], ":0}"))
	case names[name.Value]:
		return fmt.Sprintf("the name %.64q appears twice, so its first value is lost: want each name once", name.Value)
	}
	names[name.Value] = true
	return ""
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
