name: Cancelling between lines starts no more lines, keeps applied changes and suggests undo
rules: [I7, P1]
plan:
  - { id: one, adapter: clerk, op: redirect_allow, url: https://one.acme.example/ }
  - { id: two, adapter: clerk, op: redirect_allow, url: https://two.acme.example/, depends_on: [one] }
steps:
  - main: true
  - command: approve $digest
    as: robin
    meanwhile:
      at: POST /redirect_urls
      do: [{ command: cancel $run, as: robin, unheard: true }]
    expect:
      status: cancelled
      lines: { one: applied, two: skipped }
      clerk: [https://one.acme.example/]
      writes: 1
      report: { stays: ["*"] }
      says: Already applied
