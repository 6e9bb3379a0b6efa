package sqs

import (
	"encoding/json"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/mototest"
	"github.com/workpull/operator/relay/internal/relay"
	"github.com/workpull/operator/relay/internal/relaytest"
)

const secret = "hunter2"

// requireFailure checks that two attempts fail with one text, which has all wanted parts.
func (r *rig) requireFailure(wanted ...string) {
	r.t.Helper()
	_, first := r.Receive(r.t.Context())
	require.Error(r.t, first)
	_, second := r.Receive(r.t.Context())
	require.EqualError(r.t, second, first.Error())
	r.t.Log(first)
	for _, part := range wanted {
		assert.Contains(r.t, first.Error(), part)
	}
	assert.NotContains(r.t, first.Error(), secret)
}

func TestEachFailureHasAdviceAndHeals(t *testing.T) {
	tests := map[string]func(*testing.T, *rig){}
	for advice, c := range map[string]struct {
		action string
		fault  fault
	}{
		"sqs:GetQueueAttributes":      {"GetQueueAttributes", denial},
		"sqs:ReceiveMessage":          {receiving, refusal("AccessDeniedException", "")},
		"sqs:DeleteMessage":           {deleting, denial},
		"sqs:ChangeMessageVisibility": {hiding, denial},
		"kms:Decrypt":                 {receiving, refusal("KMS.AccessDeniedException", "The ciphertext refers to a key that does not exist.")},
		"enabled KMS key":             {receiving, refusal("KmsDisabled", "")},
		"access key":                  {receiving, refusal("SignatureDoesNotMatch", "The Canonical String should have been 'x-amz-security-token:"+secret)},
		"can reach":                   {receiving, func(http.ResponseWriter, *request) bool { panic(http.ErrAbortHandler) }},
		"HTTP status 502": {receiving, func(w http.ResponseWriter, _ *request) bool {
			http.Error(w, "<html>a proxy has failed at "+time.Now().String(), http.StatusBadGateway)
			return true
		}},
	} {
		tests[advice] = func(_ *testing.T, r *rig) {
			r.publish(1)
			r.fail(c.action, c.fault)
			r.requireFailure(advice)
			r.fail(c.action, nil)
			r.take(relay.Keep)
		}
	}
	tests["a missing queue"] = func(t *testing.T, r *rig) {
		r.moto.Call(t, "DeleteQueue", map[string]string{"QueueUrl": r.url}, nil)
		r.requireFailure(r.client.name, "account and name", mototest.Region)
		r.moto.Queue(t, r.client.name, nil)
		r.publish(1)
		r.take(relay.Keep)
	}
	withRigs(t, tests)
}

func TestCredentials(t *testing.T) {
	moto := startMoto(t)
	withoutKeys := func(t *testing.T) *rig {
		t.Setenv("AWS_ACCESS_KEY_ID", "")
		t.Setenv("AWS_SECRET_ACCESS_KEY", "")
		r := newRig(t, moto)
		r.publish(1)
		return r
	}
	signature := func(r *rig) string {
		r.take(relay.Keep)
		calls := r.calls(receiving)
		return calls[len(calls)-1].Header.Get("Authorization")
	}
	t.Run("the variables do not change the URL's region or endpoint", func(t *testing.T) {
		t.Setenv("AWS_REGION", "eu-west-1")
		t.Setenv("AWS_USE_FIPS_ENDPOINT", "true")
		t.Setenv("AWS_USE_DUALSTACK_ENDPOINT", "true")
		r := newRig(t, moto)
		r.publish(1)
		assert.Contains(t, signature(r), "/"+mototest.Region+"/sqs/")
	})
	t.Run("a file may appear and change", func(t *testing.T) {
		r, folder := withoutKeys(t), t.TempDir()
		t.Setenv("AWS_SHARED_CREDENTIALS_FILE", filepath.Join(folder, "credentials"))
		r.requireFailure("the environment has none", "IRSA", "AWS_ACCESS_KEY_ID")
		r.fail(receiving, func(w http.ResponseWriter, call *request) bool {
			return strings.Contains(call.Header.Get("Authorization"), "=revoked/") && refusal("InvalidClientTokenId", "It is invalid.")(w, call)
		})
		relaytest.Replace(t, folder, "credentials", "[default]\naws_access_key_id=revoked\naws_secret_access_key="+secret)
		r.requireFailure("InvalidClientTokenId", "access key")
		relaytest.Replace(t, folder, "credentials", "[default]\naws_access_key_id=rotated\naws_secret_access_key="+secret)
		assert.Contains(t, signature(r), "=rotated/")
	})
	t.Run("the output of a program is not shown", func(t *testing.T) {
		t.Setenv("AWS_CONFIG_FILE", relaytest.Replace(t, t.TempDir(), "config", "[default]\ncredential_process=echo "+secret))
		withoutKeys(t).requireFailure("credential_process")
	})
	t.Run("a web identity gets a role from STS, without AWS_REGION", func(t *testing.T) {
		r, folder := withoutKeys(t), t.TempDir() // its proxy fails the test at a request for STS, which is not JSON
		t.Setenv("AWS_REGION", "")
		t.Setenv("AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/relay")
		t.Setenv("AWS_WEB_IDENTITY_TOKEN_FILE", filepath.Join(folder, "token"))
		r.requireFailure("cannot get credentials", "no such file")
		relaytest.Replace(t, folder, "token", secret)
		moto.Stop()
		r.requireFailure("cannot get credentials", "STS", "connection refused")
		moto.Start(t)
		assert.Contains(t, signature(r), "Credential=ASIA")
	})
	t.Run("a container gets them from an agent", func(t *testing.T) {
		r, folder := withoutKeys(t), t.TempDir()
		t.Setenv("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", relaytest.Replace(t, folder, "token", "expired"))
		t.Setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", serve(t, func(w http.ResponseWriter, in *http.Request) {
			if in.Header.Get("Authorization") != secret {
				http.Error(w, "the token has expired", http.StatusBadRequest)
				return
			}
			_ = json.NewEncoder(w).Encode(map[string]any{"AccessKeyId": "pod", "SecretAccessKey": secret, "Token": secret, "Expiration": time.Now().Add(time.Hour)})
		}))
		r.requireFailure("cannot get credentials", "the token has expired")
		relaytest.Replace(t, folder, "token", secret)
		assert.Contains(t, signature(r), "Credential=pod/")
	})
}
