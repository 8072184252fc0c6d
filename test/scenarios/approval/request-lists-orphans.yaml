name: An approval request lists the lines and resources that the plan drops
rules: [I7]
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://one.acme.example/ }
  - { id: old, adapter: clerk, op: redirect_allow, url: https://old.acme.example/ }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - main: true
    plan:
      - { id: cb, adapter: clerk, op: redirect_allow, url: https://two.acme.example/ }
    expect:
      status: awaiting
      drift: [{ kind: orphan, line: old, key: "~old.acme" }, { kind: orphan, line: cb, key: "~one.acme" }]
      check:
        {
          title: "1 to create",
          says: ["kept until pruned**\n\n- `Clerk redirect https", "lockkeeper resource prune old"],
        }
      writes: 0
  - command: prune old --env production --branch main
    expect: { code: USAGE, problem: { says: "old" } }
  - command: approve $digest
    as: robin
    expect:
      exit: 0
      status: complete
      drift: [{ kind: orphan, key: "~old.acme" }, { kind: orphan, key: "~one.acme" }]
      managed: 3
