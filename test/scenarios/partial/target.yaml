name: A targeted apply bypasses when_changed, and neither sets its baseline nor clears other drift
policy:
  version: 1
  events: { push: [preview] }
  environments:
    preview: { stacks: {}, drift: { enabled: true, schedule: 1h } }
    production: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, when_changed: [], variables: { a: "1", b: "1" } }
steps:
  - main: true
    files: { infra/net/main.tf: "" }
    expect: { status: complete }
  - command: apply --only net
    expect: { lines: { net: { notes: { not planned: "*" } } } }
  - stack: { live: { a: by hand, b: by hand } }
  - command: drift --env preview
    expect: { rows: { preview/net: drift } }
  - command: apply --only net --target thing.a
    expect:
      {
        runs: [complete, complete],
        says: ["Targets: thing.a.", "!thing.b", "Applied: 1 updated"],
        rows: { preview/net: drift },
      }
  - command: apply
    expect: { lines: { net: { status: applied, changes: [thing.b, "!thing.a"] } }, rows: { preview/net: in-sync } }
  - command: apply --only net --target thing.c
    expect: { code: TARGET_NOT_FOUND, says: ["--target `thing.c` matches no resource"] }
  - command: plan --only net --target thing.a --replace thing.b
    expect: { code: TARGET_NOT_FOUND, says: [is outside of --target] }
