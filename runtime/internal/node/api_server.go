package node

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"
)

const (
	// accountFolder is where the kubelet mounts the files of a pod's ServiceAccount.
	accountFolder = "/var/run/secrets/kubernetes.io/serviceaccount"
	// maxRefusal bounds the bytes that are read of an error response.
	maxRefusal = 4 << 10
)

// APIServer lists pods without client-go, which would double the size of a worker.
type APIServer struct{ address, account string }

// FindAPIServer returns the API server that the environment of a pod names.
// account is the folder with the files token and ca.crt.
func FindAPIServer(account string) (*APIServer, error) {
	host, port := os.Getenv("KUBERNETES_SERVICE_HOST"), os.Getenv("KUBERNETES_SERVICE_PORT")
	if host == "" || port == "" {
		return nil, ExplainConfig(errors.New("KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT must be defined"))
	}
	a := &APIServer{address: net.JoinHostPort(host, port), account: account}
	if _, err := a.token(); err != nil {
		return nil, err
	}
	return a, nil
}

// ExplainConfig wraps an error in a pod's Kubernetes configuration. It adds the remedy for a missing token.
func ExplainConfig(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		// The pod's field overrides that of its ServiceAccount, so one remedy serves both.
		return fmt.Errorf("set spec.template.spec.automountServiceAccountToken: true, "+
			"because producers and Member workers need the token of their ServiceAccount: %w", err)
	}
	return fmt.Errorf("load the in-cluster Kubernetes configuration: %w", err)
}

// ListPods returns the pods that match a label selector. Like client-go, it tries again after a
// dropped connection or a Retry-After header. ctx should therefore have a deadline.
func (a *APIServer) ListPods(ctx context.Context, namespace, selector string) ([]Pod, error) {
	target := url.URL{
		Scheme: "https", Host: a.address, Path: "/api/v1/namespaces/" + namespace + "/pods",
		RawQuery: url.Values{"labelSelector": {selector}}.Encode(),
	}
	for {
		pods, retryAfter, err := a.get(ctx, target.String())
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET) {
			retryAfter = time.Second
		}
		if retryAfter <= 0 {
			return pods, err
		}
		select {
		case <-ctx.Done():
			return nil, err
		case <-time.After(retryAfter):
		}
	}
}

// get makes one request on a new connection, because a kept one can stay silent after a network cut.
func (a *APIServer) get(ctx context.Context, target string) (pods []Pod, retryAfter time.Duration, err error) {
	token, err := a.token()
	if err != nil {
		return nil, 0, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, target, nil)
	if err != nil {
		return nil, 0, err
	}
	request.Header.Set("Authorization", "Bearer "+token)
	request.Header.Set("Accept", "application/json")
	request.Header.Set("User-Agent", fmt.Sprintf("%s (%s/%s) workpull", filepath.Base(os.Args[0]), runtime.GOOS, runtime.GOARCH))
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: &tls.Config{RootCAs: a.roots()}, DisableKeepAlives: true}
	defer transport.CloseIdleConnections() // ends a dial or handshake, which would outlive ctx
	response, err := (&http.Client{Transport: transport}).Do(request)
	if err != nil {
		return nil, 0, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		seconds, _ := strconv.Atoi(response.Header.Get("Retry-After"))
		return nil, time.Duration(seconds) * time.Second, fmt.Errorf("the API server answered %s: %s", response.Status, messageOf(response.Body))
	}
	var list struct{ Items []Pod }
	if err := json.NewDecoder(response.Body).Decode(&list); err != nil {
		return nil, 0, fmt.Errorf("read the API server's answer: %w", err)
	}
	return list.Items, 0, nil
}

// token reads the file each time, because the kubelet rotates it.
func (a *APIServer) token() (string, error) {
	token, err := os.ReadFile(filepath.Join(a.account, "token"))
	if err != nil {
		return "", ExplainConfig(err)
	}
	return strings.TrimSpace(string(token)), nil
}

// roots returns the cluster's CAs. Without them it returns nil, which selects the system's, as client-go does.
func (a *APIServer) roots() *x509.CertPool {
	pool := x509.NewCertPool()
	if pem, err := os.ReadFile(filepath.Join(a.account, "ca.crt")); err != nil || !pool.AppendCertsFromPEM(pem) {
		return nil
	}
	return pool
}

// messageOf returns the message of a Kubernetes Status, or else the body in one line. A 429 has plain text.
func messageOf(body io.Reader) string {
	text, _ := io.ReadAll(io.LimitReader(body, maxRefusal))
	var status struct{ Message string }
	_ = json.Unmarshal(text, &status)
	return cmp.Or(status.Message, strings.Join(strings.Fields(string(text)), " "))
}
