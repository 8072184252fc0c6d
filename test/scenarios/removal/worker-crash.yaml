name: After a crash, an approved removal resumes without a new approval
rules: [I7, I8, I12]
plan:
  - { id: db, adapter: neon, op: branch, name: live }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://live.acme.example/, depends_on: [db] }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - command: destroy --env production --branch main
  - command: approve $digest
    as: robin
    fault: { of: provider.fetch, after: 2, line: cb, is: after }
    expect:
      kind: destroy
      status: complete
      writes: ["DELETE /redirect_urls/*", "DELETE /projects/*/branches/*"]
      neon: []
      clerk: []
      managed: 0
