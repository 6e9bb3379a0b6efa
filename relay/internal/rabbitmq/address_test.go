package rabbitmq

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAnAddressIsReadAsPeopleSaveIt(t *testing.T) {
	const url = "amqp://shop:s%40cret@broker/sales"
	for _, text := range []string{url, url + "\n", url + "\r\n\r\n", "\ufeff" + url, " \t" + url + "\u00a0", "AMQP" + url[4:], url + "?heartbeat=60", "amqp://shop:s@cret@broker:5672/sales"} {
		a, err := ParseAddress(text)
		require.NoError(t, err, "%q", text)
		assert.Equal(t, []string{"amqp://shop:s%40cret@broker:5672", "sales"}, []string{a.plainURL(), a.uri.Vhost}, "%q", text)
	}
}

func TestAnAddressHasDefaults(t *testing.T) {
	for text, wanted := range map[string][]string{
		"amqp://broker": {"broker:5672", "/"}, "amqp://broker/": {"broker:5672", "/"}, "amqps://[::1]/%2F": {"[::1]:5671", "/"}, "amqp://broker//": {"broker:5672", "/"},
	} {
		a, err := ParseAddress(text)
		require.NoError(t, err, text)
		assert.Equal(t, wanted, []string{a.hostPort(), a.uri.Vhost}, text)
	}
}

func TestAnInvalidAddressIsRefusedWithoutItsPassword(t *testing.T) {
	for _, text := range []string{
		"", "secret", "shop:secret@broker", "http://shop:secret@broker", "amqp://shop:secret", "amqp://shop:secret@", "amqp://shop:secret@broker:port",
		"amqp://shop:secret%@broker", "amqp://shop:12/secret@broker", "amqp://shop:12#secret@broker", "amqp://shop:12?secret@broker", "amqp://shop:a@secret/b@broker",
		"amqp://shop:sec ret@broker", `"amqp://shop:secret@broker"`, "URL=amqp://shop:secret@broker", "amqp://shop:secret@a\namqp://shop:secret@b",
		"amqp://shop:secret@a:5672,b:5672/sales", "amqp://shop:secret@a;amqp://shop:secret@b", "\xff\xfea\x00m\x00q\x00p\x00",
		"amqp://shop:secret@broker?heartbeat=secret", "amqp://shop:secret@broker?cacertfile=ca.crt",
	} {
		_, err := ParseAddress(text)
		require.ErrorContains(t, err, "wanted amqp", "%q", text)
		assert.NotContains(t, err.Error(), "secret")
	}
}
