{{- define "pod"}}automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}{{end}}
{{- define "container"}}securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources: # there is no CPU limit, because throttling would be measured as latency
            requests: {cpu: "1", memory: 1Gi}
            limits: {memory: 4Gi}{{end -}}
# A {{len .Hosts}}-node consbench cluster and a Job that runs a benchmark on it. To start both:
#
#   consbench certs --hosts '*.{{.Name}}'
#   kubectl create secret generic {{.Name}}-node --type kubernetes.io/tls --from-file certs/node
#   kubectl create secret generic {{.Name}}-control --type kubernetes.io/tls --from-file certs/control
#   kubectl apply --filename kubernetes.yaml
#   until kubectl logs --follow job/{{.Name}}-run; do sleep 5; done # fails until the nodes are ready
apiVersion: v1
kind: Service
metadata:
  name: {{quote .Name}}
  labels: {{.Labels}}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # a node's name must resolve before the node is ready
  selector: {{.Labels "node"}}
  ports:
    - {name: control, port: 7000}
    - {name: replicas, port: 7001}
    - {name: clients, port: 7002}
    - {name: http, port: 7080}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{quote .Name}}
  labels: {{.Labels}}
spec:
  serviceName: {{quote .Name}}
  replicas: {{len .Hosts}}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{.Labels "node"}}
  template:
    metadata:
      labels: {{.Labels "node"}}
    spec:
      {{template "pod" .}}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{.Labels "node"}}
      containers:
        - name: node
          image: {{quote .Image}}
          args: [node, --listen, ":7000", --http, ":7080", --dir, /work, --certs, /certs]
          ports:
            - {name: control, containerPort: 7000}
            - {name: replicas, containerPort: 7001}
            - {name: clients, containerPort: 7002}
            - {name: http, containerPort: 7080}
          readinessProbe:
            httpGet: {path: /healthz, port: http}
          livenessProbe: # /healthz is not used, because it also fails on invalid new certificates, which a restart cannot fix
            httpGet: {path: /metrics, port: http}
            failureThreshold: 6
          {{template "container" .}}
          volumeMounts:
            - {name: data, mountPath: /work}
            - {name: certs, mountPath: /certs, readOnly: true}
      volumes:
        - name: certs
          secret: {secretName: {{quote (print .Name "-node")}}, defaultMode: 288} # 0440
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Delete}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{quote (print .Name "-run")}}
  labels: {{.Labels}}
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {{.Labels "run"}}
    spec:
      restartPolicy: Never
      {{template "pod" .}}
      affinity:
        podAntiAffinity: # the clients should not compete with a node for CPU
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{.Labels "node"}}
      initContainers:
        {{- range $i, $h := .Hosts}}
        - name: ready-{{$i}}
          image: {{quote $.Image}}
          args: [node, --check, --wait, 5m, --http, "{{$h}}:7080"]
          {{template "container" $}}
        {{- end}}
      containers:
        - name: run
          image: {{quote .Image}}
          args:
            - run
            - --certs=/certs
            - --cluster={{.Cluster}}
            - --storage=disk
          {{template "container" .}}
          volumeMounts:
            - {name: certs, mountPath: /certs, readOnly: true}
      volumes:
        - name: certs
          secret: {secretName: {{quote (print .Name "-control")}}, defaultMode: 288} # 0440
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{quote .Name}}
  labels: {{.Labels}}
spec: # allows traffic between the nodes and the Job, and DNS; kubelet probes are always allowed
  podSelector:
    matchLabels: {{.Labels}}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{.Labels}}
  egress:
    - to:
        - podSelector:
            matchLabels: {{.Labels}}
    - ports:
        - {protocol: UDP, port: 53}
        - {protocol: TCP, port: 53}
        - {protocol: UDP, port: 5353} # policies see the port of the DNS pods, which is 5353 on OpenShift
        - {protocol: TCP, port: 5353}
