# yaml-language-server: $schema=server.schema.json
# The demo of go-dqlite 1.11, from Debian's package go-dqlite. It has one address both to listen on and to
# announce, so delays and link faults need --packets cubic.
start: dqlite-demo --api {client} --db {peer} --dir {dir}
join: dqlite-demo --api {client} --db {peer} --dir {dir} --join {first.peer}
write:
  http: PUT /{key}
  body: "{value}"
  ok: ^done$ # Errors have the status 200 too.
read:
  http: GET /{key}
  value: ^\w+$
  absent: no rows in result set
refused: database is locked # Another write is in progress.
status:
  command: dqlite --servers {peer} demo .leader
  leads: ^{peer}$
joined:
  command: dqlite --servers {peer} demo .cluster
  voters: \|voter
