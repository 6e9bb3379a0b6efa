package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestResultKeepsItsBytesOrSaysWhyThereIsNone(t *testing.T) {
	t.Parallel()
	p := startMailers(t, keepResults, "replicas: 1")
	const result, image = "kubectl workpull result jobs --url $URL ", "\xff\x00\r\n"
	p.write("image", image)
	_, report := p.paste(0, "kubectl workpull submit jobs --url $URL --wait --id=-a "+returning(image))
	command := advice(t, "Get its result: ", report)
	p.paste(0, command+" | cmp - image")
	require.Contains(t, p.onTerminal(1, command, ""), "4 bytes of binary data (text/html), which a terminal cannot show: add > FILE")
	require.JSONEq(t, `{"id":"-a","contentType":"text/html","base64":"/wANCg=="}`, p.do("result jobs -o json -- -a"))
	_, report = p.paste(0, "kubectl workpull explain jobs --url $URL -- -a")
	require.Equal(t, command, advice(t, "Get its result: ", report))

	p.do("submit jobs --id text " + returning("a\x1b[2Jb"))
	require.Regexp(t, "(^|\n)a\ufffd\\[2Jb\r\n$", p.onTerminal(0, result+"text --wait", ""))
	_, report = p.paste(1, "kubectl workpull submit jobs --url $URL --wait --id large "+returning(strings.Repeat("x", 101)))
	require.Contains(t, report, "so it was not kept")
	p.submitJSON("empty", "{}")
	p.submitJSON("dead", `{"error":"smtp \u009b"}`)
	p.submitJSON("held", `{"hold":"yes"}`)
	for _, c := range []struct {
		arguments string
		status    int
		report    string
	}{
		{"empty --wait", 0, "empty is done, and has no result."},
		{"large --wait", 1, "a result within spec.delivery.results.maxBytes"},
		{"dead --wait", 1, `job "dead" is dead: smtp`},
		{"held", 1, "has no result yet: add --wait"},
		{"other --wait", 1, `job "other" not found`},
	} {
		out, report := p.paste(c.status, result+c.arguments)
		require.Empty(t, out, c.arguments)
		require.Contains(t, report, c.report)
	}
	for id, why := range map[string]string{"large": "so it was not kept", "empty": "It has no result."} {
		_, report = p.paste(0, "kubectl workpull explain jobs --url $URL "+id)
		require.Contains(t, report, why)
		require.NotContains(t, report, "Get its result")
	}
	p.do("cancel jobs held")
	out, _ := p.paste(1, result+"held --wait -o json")
	require.Contains(t, out, `{"id":"held","status":410,"error":"job \"held\" was canceled"`)

	kill(t, p.awaitProducer(0).PID)
	p.awaitProducer(1)
	p.paste(0, command+" | cmp - image")
}
