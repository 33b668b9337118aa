package manifests

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/types"
	apps "k8s.io/api/apps/v1"
	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	networking "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"

	"github.com/consbench/consbench/bench/cluster/remote/deploy"
	"github.com/consbench/consbench/cmd"
)

var options = deploy.Options{
	Nodes: 5, Image: "registry.example:5000/team/consbench:1_0@sha256:" + strings.Repeat("0a", 32), Name: "y-1",
	Certs: `/srv/$HOME/${X:-"y"}: #{{.}}` + "\\\t'", User: "1000:1000",
}

func print(t *testing.T, write func(io.Writer, deploy.Options) error, o deploy.Options) []byte {
	var b bytes.Buffer
	if err := write(&b, o); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// knows fails the test unless the program takes these arguments.
func knows(t *testing.T, args []string) {
	t.Helper()
	root := cmd.Command(nil, io.Discard, io.Discard)
	c, flags, err := root.Find(args)
	if err == nil && c == root {
		err = fmt.Errorf("no such command")
	}
	if err == nil {
		err = c.ParseFlags(flags)
	}
	if err != nil {
		t.Errorf("consbench %q: %v", args, err)
	}
}

func TestCompose(t *testing.T) {
	text := print(t, deploy.Compose, options)
	// The loader derives restart from the restart policy, so only the text shows whether the file sets it.
	if bytes.Contains(text, []byte("restart:")) {
		t.Errorf("the file sets restart, which Swarm ignores:\n%s", text)
	}
	project, err := loader.LoadWithContext(t.Context(), types.ConfigDetails{
		WorkingDir: t.TempDir(), ConfigFiles: []types.ConfigFile{{Filename: "compose.yaml", Content: text}},
	}, func(o *loader.Options) { o.SetProjectName("trial", true) })
	if err != nil {
		t.Fatal(err)
	}
	if names := project.ServiceNames(); !slices.Equal(names, []string{"n1", "n2", "n3", "n4", "n5"}) {
		t.Errorf("services %v", names)
	}
	for name, s := range project.Services {
		if s.Image != options.Image || s.User != options.User || s.Hostname != name {
			t.Errorf("%s: image %q, user %q, host %q", name, s.Image, s.User, s.Hostname)
		}
		if s.Privileged || !s.ReadOnly || !slices.Equal(s.CapDrop, []string{"ALL"}) || len(s.CapAdd) > 0 || len(s.Ports) > 0 {
			t.Errorf("%s can do more than it needs: %+v", name, s)
		}
		if len(s.Volumes) != 1 || s.Volumes[0].Source != name || s.Volumes[0].Type != types.VolumeTypeVolume {
			t.Errorf("%s: volumes %+v", name, s.Volumes)
		}
		if p := s.Deploy.RestartPolicy; p == nil || p.Condition != "any" {
			t.Errorf("%s: got the restart policy %+v, want the condition any", name, p)
		}
		knows(t, s.Command)
		knows(t, s.HealthCheck.Test[2:])
	}
	if n := project.Networks["default"]; n.Name != options.Name || !n.Attachable {
		t.Errorf("network %+v", n)
	}
	for _, file := range []string{"ca.crt", "tls.crt", "tls.key"} {
		if got := project.Secrets[file].File; got != options.Certs+"/"+file {
			t.Errorf("%s is %s", file, got)
		}
	}
}

// objects decodes what kubectl would be given; a field that its type does not have is an error.
func objects(t *testing.T, text []byte) (all []runtime.Object) {
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{apps.AddToScheme, batch.AddToScheme, core.AddToScheme, networking.AddToScheme} {
		if err := add(scheme); err != nil {
			t.Fatal(err)
		}
	}
	decoder := serializer.NewCodecFactory(scheme, serializer.EnableStrict).UniversalDeserializer()
	for _, one := range bytes.Split(text, []byte("\n---\n")) {
		o, _, err := decoder.Decode(one, nil, nil)
		if err != nil {
			t.Fatalf("%v\n%s", err, one)
		}
		all = append(all, o)
	}
	return all
}

func TestKubernetes(t *testing.T) {
	text := print(t, deploy.Kubernetes, options)
	var service *core.Service
	var set *apps.StatefulSet
	var job *batch.Job
	var policy *networking.NetworkPolicy
	for _, o := range objects(t, text) {
		switch o := o.(type) {
		case *core.Service:
			service = o
		case *apps.StatefulSet:
			set = o
		case *batch.Job:
			job = o
		case *networking.NetworkPolicy:
			policy = o
		}
	}
	if service == nil || set == nil || job == nil || policy == nil {
		t.Fatalf("something is missing:\n%s", text)
	}

	nodes, run := labels.Set(set.Spec.Template.Labels), labels.Set(job.Spec.Template.Labels)
	for _, s := range []struct {
		name       string
		selector   map[string]string
		takes, run bool
	}{
		{"service", service.Spec.Selector, true, false},
		{"set", set.Spec.Selector.MatchLabels, true, false},
		{"policy", policy.Spec.PodSelector.MatchLabels, true, true},
		{"peers of the policy", policy.Spec.Ingress[0].From[0].PodSelector.MatchLabels, true, true},
	} {
		selector := labels.SelectorFromSet(s.selector)
		if selector.Matches(nodes) != s.takes || selector.Matches(run) != s.run {
			t.Errorf("%s: %v selects nodes: %v, runs: %v", s.name, selector, selector.Matches(nodes), selector.Matches(run))
		}
	}

	var open []string
	for _, rule := range policy.Spec.Egress {
		for _, p := range rule.Ports {
			open = append(open, fmt.Sprintf("%s/%s", p.Port, *p.Protocol))
		}
	}
	if want := []string{"53/UDP", "53/TCP", "5353/UDP", "5353/TCP"}; !slices.Equal(open, want) {
		t.Errorf("the policy opens ports %v, but DNS needs %v", open, want)
	}

	if int(*set.Spec.Replicas) != options.Nodes || set.Spec.ServiceName != service.Name || service.Spec.ClusterIP != core.ClusterIPNone {
		t.Errorf("%d replicas behind %s with address %s", *set.Spec.Replicas, set.Spec.ServiceName, service.Spec.ClusterIP)
	}
	var cluster []string
	for i := range options.Nodes {
		cluster = append(cluster, fmt.Sprintf("%s-%d.%s:7000", set.Name, i, service.Name))
	}
	for i, c := range job.Spec.Template.Spec.InitContainers {
		if at := strings.TrimSuffix(cluster[i], "7000") + "7080"; !slices.Contains(c.Args, at) {
			t.Errorf("%s has %q, and does not wait for %s", c.Name, c.Args, at)
		}
	}
	if args := job.Spec.Template.Spec.Containers[0].Args; !slices.Contains(args, "--cluster="+strings.Join(cluster, ",")) {
		t.Errorf("the run has %q, and the nodes are %v", args, cluster)
	}

	claims := map[string]bool{}
	for _, c := range set.Spec.VolumeClaimTemplates {
		claims[c.Name] = true
	}
	for _, pod := range []core.PodSpec{set.Spec.Template.Spec, job.Spec.Template.Spec} {
		checkPod(t, &pod, maps.Clone(claims), string(text))
	}
}

func checkPod(t *testing.T, pod *core.PodSpec, volumes map[string]bool, text string) {
	for _, v := range pod.Volumes {
		volumes[v.Name] = true
		if s := v.Secret.SecretName; !strings.Contains(text, "create secret generic "+s+" ") || *v.Secret.DefaultMode != 0o440 {
			t.Errorf("no command makes secret %s, or mode %o is wrong", s, *v.Secret.DefaultMode)
		}
	}
	if s := pod.SecurityContext; !*s.RunAsNonRoot || *s.RunAsUser == 0 || s.SeccompProfile.Type != core.SeccompProfileTypeRuntimeDefault {
		t.Errorf("a pod can do more than it needs: %+v", s)
	}
	for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
		checkContainer(t, &c, volumes)
	}
}

func checkContainer(t *testing.T, c *core.Container, volumes map[string]bool) {
	if c.Image != options.Image {
		t.Errorf("%s: image %q", c.Name, c.Image)
	}
	knows(t, c.Args)
	for _, m := range c.VolumeMounts {
		if !volumes[m.Name] {
			t.Errorf("%s: there is no volume %s", c.Name, m.Name)
		}
	}
	for _, p := range []*core.Probe{c.ReadinessProbe, c.LivenessProbe} {
		if p != nil && !slices.ContainsFunc(c.Ports, func(port core.ContainerPort) bool { return port.Name == p.HTTPGet.Port.StrVal }) {
			t.Errorf("%s: no port %v to probe", c.Name, p.HTTPGet.Port)
		}
	}
	// With what is asked of the pod, this is what the restricted standard demands.
	if s := c.SecurityContext; *s.AllowPrivilegeEscalation || !*s.ReadOnlyRootFilesystem || !slices.Equal(s.Capabilities.Drop, []core.Capability{"ALL"}) {
		t.Errorf("%s can do more than it needs: %+v", c.Name, s)
	}
	if c.Resources.Requests.Cpu().IsZero() || c.Resources.Limits.Memory().IsZero() {
		t.Errorf("%s: resources %+v", c.Name, c.Resources)
	}
}
