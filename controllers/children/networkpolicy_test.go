package children

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	networkingv1ac "k8s.io/client-go/applyconfigurations/networking/v1"
	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/api/v1alpha1"
)

func producerWithSpec(t *testing.T, spec string) *v1alpha1.Producer {
	t.Helper()
	p := &v1alpha1.Producer{}
	require.NoError(t, yaml.UnmarshalStrict([]byte("{metadata: {name: jobs, namespace: shop}, spec: {queue: {memory: {}}, "+spec+"}}"), p))
	p.SetDefaults()
	return p
}

func policySpec(c Child) *networkingv1ac.NetworkPolicySpecApplyConfiguration {
	return c.Config.(*networkingv1ac.NetworkPolicyApplyConfiguration).Spec
}

func TestNetworkPoliciesOpenEachPortToItsClients(t *testing.T) {
	const (
		clients = `[{ipBlock: {cidr: 10.0.0.0/8, except: [10.1.0.0/16]}},
		  {namespaceSelector: {}, podSelector: {matchLabels: {app: web}, matchExpressions: [{key: tier, operator: In, values: [a]}]}}]`
		operatorPeer = `{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: platform}},
		  podSelector: {matchLabels: {app.kubernetes.io/name: workpull, app.kubernetes.io/component: operator}}}`
		operator = `[` + operatorPeer + `]`
		ownPeer  = `{podSelector: {matchLabels: {workpull.dev/producer: jobs},
		  matchExpressions: [{key: app.kubernetes.io/component, operator: NotIn, values: [relay]}]}}`
		own     = `[` + ownPeer + `]`
		members = `{protocol: TCP, port: 9000}, {protocol: TCP, port: 9001}, {protocol: UDP, port: 9001}, {protocol: TCP, port: 9002}`
		ambient = `
- {from: [` + ownPeer + `, ` + operatorPeer + `], ports: [{protocol: TCP, port: 15008}]}
- {from: [{ipBlock: {cidr: 169.254.7.127/32}}], ports: [{protocol: TCP}]}`
	)
	policies := NetworkPolicies(producerWithSpec(t, "security: {networkPolicy: {intakeFrom: "+clients+"}}"), nil, "platform")
	require.Len(t, policies, 2)
	for i, want := range []string{`
podSelector: {matchLabels: {workpull.dev/producer: jobs, app.kubernetes.io/component: producer}}
policyTypes: [Ingress]
ingress:
- {from: ` + own + `, ports: [{protocol: TCP, port: 9003}, ` + members + `]}
- {from: ` + clients + `, ports: [{protocol: TCP, port: 8080}]}
- {from: [{podSelector: {}}], ports: [{protocol: TCP, port: 8081}]}
- {from: ` + operator + `, ports: [{protocol: TCP, port: 8080}, {protocol: TCP, port: 8081}, {protocol: TCP, port: 9004}]}` + ambient, `
podSelector: {matchLabels: {workpull.dev/producer: jobs, app.kubernetes.io/component: worker}}
policyTypes: [Ingress]
ingress:
- {from: ` + own + `, ports: [` + members + `]}
- {from: [{podSelector: {}}], ports: [{protocol: TCP, port: 8081}]}
- {from: ` + operator + `, ports: [{protocol: TCP, port: 8081}]}` + ambient,
	} {
		got, err := json.Marshal(policySpec(policies[i]))
		require.NoError(t, err)
		require.YAMLEq(t, want, string(got))
	}
}

func TestNetworkPoliciesFollowMovedPorts(t *testing.T) {
	old := []corev1.Pod{{Spec: ProducerTemplate(producerWithSpec(t, ""), StockImage{}).Spec}}
	const sidecar = "{name: sidecar, image: a, ports: [{containerPort: 9004}]}"
	for name, c := range map[string]struct {
		container string
		pods      []corev1.Pod
		namespace string
		want      [][]int // of the rules for the intake, the metrics and the operator
	}{
		"a sidecar on 9004": {sidecar, nil, "a", [][]int{{8080}, {8081}, {8080, 8081, 9005}}},
		"during a rollout":  {sidecar, old, "a", [][]int{{8080}, {8081}, {8080, 8081, 9004, 9005}}},
		"another intake":    {"{name: producer, image: a, ports: [{name: intake, containerPort: 3000}]}", nil, "a", [][]int{{3000}, {8081}, {3000, 8081, 9004}}},
		"no control port":   {"{name: producer, env: [{name: WORKPULL_CONTROL_PORT, value: '0'}]}", nil, "a", [][]int{{8080}, {8081}, {8080, 8081}}},
		"no operator pod":   {"{name: producer}", nil, "", [][]int{{8080}, {8081}}},
	} {
		p := producerWithSpec(t, "security: {networkPolicy: {}}, template: {spec: {containers: ["+c.container+"]}}")
		var got [][]int
		rules := policySpec(NetworkPolicies(p, c.pods, c.namespace)[0]).Ingress
		for _, rule := range rules[1 : len(rules)-2] {
			var ports []int
			for _, port := range rule.Ports {
				ports = append(ports, port.Port.IntValue())
			}
			got = append(got, ports)
		}
		require.Equal(t, c.want, got, name)
	}
}

func TestClientsGetTheTunnelOfAMeshOnlyWithMutualTLS(t *testing.T) {
	const policy = "networkPolicy: {intakeFrom: [{podSelector: {matchLabels: {app: web}}}]}"
	plain, mutual := producerWithSpec(t, "security: {"+policy+"}"), producerWithSpec(t, "security: {transport: MutualTLS, "+policy+"}")
	admitted := func(p, podOf *v1alpha1.Producer) (toProducersAndWorkers []bool) {
		for _, policy := range NetworkPolicies(p, []corev1.Pod{{Spec: ProducerTemplate(podOf, StockImage{}).Spec}}, "platform") {
			rules := policySpec(policy).Ingress
			tunnel := rules[len(rules)-2]
			require.Equal(t, ambientTunnel, tunnel.Ports[0].Port.IntValue())
			toProducersAndWorkers = append(toProducersAndWorkers, tunnel.From[len(tunnel.From)-1].PodSelector.MatchLabels["app"] == "web")
		}
		return toProducersAndWorkers
	}
	require.Equal(t, []bool{true, false}, admitted(mutual, mutual))
	require.Equal(t, []bool{false, false}, admitted(mutual, plain))
	require.Equal(t, []bool{false, false}, admitted(plain, mutual))
}

// Azure's Network Policy Manager ignores a whole policy that has an IPv6 network.
func TestNetworkPoliciesNameOnlyIPv6NetworksThatReachThePods(t *testing.T) {
	const (
		clients = `intakeFrom: [{ipBlock: {cidr: 0.0.0.0/0}}, {ipBlock: {cidr: "::/0"}}], metricsFrom: [{ipBlock: {cidr: "fd00::/8"}}]`
		probe4  = "169.254.7.127/32"
		probe6  = "fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128"
	)
	for name, c := range map[string]struct {
		policy          string
		addresses, want []string
	}{
		"no address yet":         {"", nil, []string{probe4, probe4}},
		"IPv4":                   {"", []string{"10.0.0.1"}, []string{probe4, probe4}},
		"IPv4 first":             {"", []string{"10.0.0.1", "fd00::1"}, []string{probe4, probe4}},
		"IPv6 first":             {"", []string{"fd00::1", "10.0.0.1"}, []string{probe4, probe6, probe4, probe6}},
		"clients and IPv4":       {clients, []string{"10.0.0.1"}, []string{"0.0.0.0/0", probe4, probe4}},
		"clients and dual-stack": {clients, []string{"10.0.0.1", "fd00::1"}, []string{"0.0.0.0/0", "::/0", "fd00::/8", probe4, "fd00::/8", probe4}},
	} {
		p := producerWithSpec(t, "security: {networkPolicy: {"+c.policy+"}}")
		pod := corev1.Pod{Spec: ProducerTemplate(p, StockImage{}).Spec}
		for _, address := range c.addresses {
			pod.Status.PodIP, pod.Status.PodIPs = c.addresses[0], append(pod.Status.PodIPs, corev1.PodIP{IP: address})
		}
		var got []string
		for _, policy := range NetworkPolicies(p, []corev1.Pod{pod}, "platform") {
			for _, rule := range policySpec(policy).Ingress {
				require.NotEmpty(t, rule.From, "%s: a rule admits all clients", name)
				for _, peer := range rule.From {
					if peer.IPBlock != nil {
						got = append(got, *peer.IPBlock.CIDR)
					}
				}
			}
		}
		require.Equal(t, c.want, got, name)
	}
}

func TestTheHandlersPolicyOpensNoPortToOtherNamespaces(t *testing.T) {
	rules := policySpec(NetworkPolicies(producerWithSpec(t, ""), nil, "platform")[0]).Ingress
	got, err := json.Marshal(rules[0])
	require.NoError(t, err)
	require.YAMLEq(t, `{ports: [{protocol: TCP, port: 8081}], from: [{podSelector: {}}, {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: platform}},
	  podSelector: {matchLabels: {app.kubernetes.io/name: workpull, app.kubernetes.io/component: operator}}}]}`, string(got))
	for _, rule := range rules {
		require.NotEmpty(t, rule.From, "such a rule would undo a user's default-deny policy")
	}
}
