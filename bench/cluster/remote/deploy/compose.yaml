# A {{len .Hosts}}-node consbench cluster for Docker Compose or Swarm. To start it:
#
#   consbench certs --hosts {{range $i, $h := .Hosts}}{{if $i}},{{end}}{{$h}}{{end}}
#   docker compose up --detach        # on a Swarm: docker stack deploy --compose-file compose.yaml {{.Name}}
#
# To run a benchmark on the cluster's network and print the report:
#
#   docker run --rm --network {{.Name}} --user "$(id -u):$(id -g)" --volume "$PWD/certs/control:/certs:ro" \
#     {{.Image}} run --certs /certs --storage disk \
#     --cluster {{.Cluster}}

x-node: &node
  image: {{quote .Image}}
  command: [node, --listen, ":7000", --http, ":7080", --dir, /work, --certs, /run/secrets]
  user: {{quote .User}} # this user must be able to read the certificates
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"] # Compose only; docker stack deploy ignores it with a warning
  secrets: [ca.crt, tls.crt, tls.key]
  healthcheck:
    test: [CMD, /consbench, node, --check, --http, ":7080"]
    interval: 10s
    timeout: 5s
  deploy:
    endpoint_mode: dnsrr # a virtual IP address would add a network hop
    restart_policy: {condition: any} # unlike restart, this works with both Compose and Swarm

services:
{{- range .Hosts}}
  {{.}}:
    <<: *node
    hostname: {{.}}
    volumes: ["{{.}}:/work"]
{{- end}}

volumes:
{{- range .Hosts}}
  {{.}}: {}
{{- end}}

networks:
  default:
    name: {{quote .Name}}
    attachable: true # lets the benchmark container join the network on a Swarm

secrets:
  ca.crt:
    file: {{quote (print .Certs "/ca.crt")}}
  tls.crt:
    file: {{quote (print .Certs "/tls.crt")}}
  tls.key:
    file: {{quote (print .Certs "/tls.key")}}
