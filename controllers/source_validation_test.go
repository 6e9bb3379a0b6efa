package controllers_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/api/v1alpha1"
)

const typedOutbox = "postgres: {urlSecretKeyRef: {name: shop, key: url}}"

func TestInvalidSourcesAreRefused(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	const orders, durable = "sources: [{name: orders, " + typedOutbox + "}]", "{" + typedOutbox + "}, "
	source := func(fields string) string { return durable + "sources: [{" + fields + "}]" }
	named := func(name string) string { return source("name: " + name + ", " + typedOutbox) }
	table := func(name string) string {
		return source("name: a, postgres: {urlSecretKeyRef: {name: shop, key: url}, table: '" + name + "'}")
	}
	rabbit := func(queue string) string {
		return source(`name: a, rabbitmq: {urlSecretKeyRef: {name: shop, key: url}, queue: "` + queue + `"}`)
	}
	sqs := func(url string) string { return source(`name: a, sqs: {queueURL: "` + url + `"}`) }
	many := func(n int) string { // with the longest values, which cost the rules most
		var all []string
		for i := range n {
			all = append(all, fmt.Sprintf("{name: %s%d, postgres: {urlSecretKeyRef: {name: shop, key: url}, table: %s}}", strings.Repeat("a", 38), i, strings.Repeat("é", 255)))
		}
		return durable + "sources: [" + strings.Join(all, ", ") + "]"
	}
	const badName, badTable = `sources\[0\].name.*such as orders`, `sources\[0\].postgres.table.*such as outbox`
	const badKind, badQueue = `sources\[0\].*exactly one kind.*postgres, rabbitmq and sqs`, `sources\[0\].rabbitmq.queue.*1 to 245 bytes`
	const account, badURL = "https://sqs.eu-west-1.amazonaws.com/123456789012/", `sources\[0\].sqs.queueURL.*not its ARN or name, such as https://`
	for _, c := range [][2]string{
		{"{memory: {}}, sources: [], delivery: {deduplicationWindow: 0s}", ""},
		{"{memory: {}}, sources: null", ""},
		{"{memory: {}}, " + orders, "sources.*queue.postgres or queue.embedded.volumeClaimTemplate"},
		{"{embedded: {ephemeral: true}}, " + orders, "sources.*queue.postgres or queue.embedded.volumeClaimTemplate"},
		{"{embedded: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}}, " + orders, ""},
		{durable + orders + ", delivery: null", ""},
		{durable + orders + ", delivery: {deduplicationWindow: 300s}", ""},
		{durable + orders + ", delivery: {deduplicationWindow: 4m59s}", "delivery.deduplicationWindow.*at least 5m with sources"},
		{durable + orders + ", delivery: {deduplicationWindow: 0s}", "delivery.deduplicationWindow.*at least 5m with sources"},
		{named("Orders"), badName},
		{named("new_orders"), badName},
		{named("''"), badName},
		{named(strings.Repeat("a", 41)), badName},
		{source("name: a, " + typedOutbox + "}, {name: a, " + typedOutbox), `sources\[1\].*Duplicate value`},
		{source("name: a"), badKind},
		{source("name: a, postgres: null"), badKind},
		{source("name: a, sqs: {queueURL: '" + account + "a'}, " + typedOutbox), badKind},
		{source("name: a, sqs: {queueURL: '" + account + "a'}, rabbitmq: {urlSecretKeyRef: {name: shop, key: url}, queue: a}"), badKind},
		{source("name: a, postgres: {urlSecretKeyRef: {name: shop/db, key: url}}"), `sources\[0\].postgres.urlSecretKeyRef.name.*such as database`},
		{table(""), ""},
		{table("shop.Aufträge_1"), ""},
		{table(`"My ""shop"""."Out.box"`), ""},
		{table("my-outbox"), badTable},
		{table("a.b.c"), badTable},
		{table(`"outbox`), badTable},
		{table("outbox; select 1"), badTable},
		{table(strings.Repeat("a", 256)), `sources\[0\].postgres.table`},
		{source("name: a, rabbitmq: {urlSecretKeyRef: {name: shop/mq, key: url}, queue: a}"), `sources\[0\].rabbitmq.urlSecretKeyRef.name.*lower-case name`},
		{rabbit("Shop/mails: $(new) 1"), ""},
		{rabbit(strings.Repeat("é", 122) + "a"), ""},
		{rabbit(strings.Repeat("é", 123)), badQueue},
		{rabbit(""), badQueue},
		{rabbit(`mails\n`), badQueue},
		{sqs(account + "Up_loads-fifo"), ""},
		{sqs("http://[fd00::1]:9324/queue/uploads"), ""},
		{sqs(account + "uploads.fifo"), `sources\[0\].sqs.queueURL.*order of a FIFO queue`},
		{sqs("arn:aws:sqs:eu-west-1:123456789012:uploads"), badURL},
		{sqs("uploads"), badURL},
		{sqs(""), badURL},
		{sqs(account), badURL},
		{sqs(account + `uploads\n`), badURL},
		{sqs("https://sqs.eu-west-1.amazonaws.com"), badURL},
		{sqs("https://key:secret@sqs.eu-west-1.amazonaws.com/123456789012/uploads"), badURL},
		{sqs("https://eu-west-1.console.aws.amazon.com/sqs/v3/home?region=eu-west-1#/queues/uploads"), badURL},
		{sqs(account + strings.Repeat("a", 1024)), `sources\[0\].sqs.queueURL`},
		{many(16), ""},
		{many(17), "spec.sources.*at most 16"},
	} {
		text, want := typedQueue(c[0]), c[1]
		var p v1alpha1.Producer
		require.NoError(t, yaml.UnmarshalStrict([]byte(text), &p))
		p.SetDefaults()
		for judge, err := range map[string]error{
			"the API server": api.Create(t.Context(), manifest(t, ns, text), client.DryRunAll, client.FieldValidation("Strict")),
			"Validate":       p.Validate().ToAggregate(),
		} {
			if want == "" {
				assert.NoError(t, err, "%s: %s", judge, c[0])
			} else if assert.Error(t, err, "%s: %s", judge, c[0]) {
				assert.Regexp(t, want, err.Error(), "%s: %s", judge, c[0])
			}
		}
	}
}

func TestTemplateOfASourceNeedsNoContainers(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	requireTaken(t, manifest(t, ns, typedQueue("{"+typedOutbox+"}, sources: [{name: a, "+typedOutbox+", template: {spec: {serviceAccountName: x}}}]")))

	p := withSources(ns, "orders")
	p.Spec.SourceList()[0].Template = &corev1.PodTemplateSpec{Spec: corev1.PodSpec{ServiceAccountName: "x"}}
	p.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.ProducerKind))
	text, err := json.Marshal(p)
	require.NoError(t, err)
	require.Contains(t, string(text), `"containers":null`)
	require.NoError(t, api.Patch(t.Context(), p.DeepCopy(), client.RawPatch(types.ApplyPatchType, text), client.FieldOwner("test"), client.DryRunAll))
	require.NoError(t, api.Create(t.Context(), p, client.FieldValidation("Strict")))
	require.NoError(t, api.Update(t.Context(), p, client.FieldValidation("Strict")))
	require.Equal(t, "x", p.Spec.SourceList()[0].Template.Spec.ServiceAccountName)
}
