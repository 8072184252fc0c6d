name: Every channel of a request names the outside edits and deletions that it undoes, without their values
rules: [I1, P7]
policy:
  version: 1
  events: { push: [production] }
  environments:
    production:
      drift: { enabled: true, schedule: 1h }
      stacks: {}
      slack: { channel: C0RELEASES }
      approvers: [{ github: robin, slack: U0000ROBIN, aws: "arn:aws:iam::111122223333:user/robin" }]
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1", b: "2", c: "3" } }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - stack: { live: { a: by hand, c: null } }
  - main: true
    plan:
      - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1", b: "4", c: "3" } }
    expect:
      status: awaiting
      card: &named
        - Overwrites 2 changes made outside Lockkeeper
        - "was edited outside Lockkeeper, and the edit is overwritten: `value`"
        - was deleted outside Lockkeeper, and is created again
        - "!`thing.b` (line"
        - "!by hand"
      check: { says: *named }
      dashboard: *named
      report: { overwrites: [{ line: net, label: thing.a, kind: changed }, { label: thing.c, kind: missing }] }
  - command: run receipt $run
    expect: { says: *named }
  - command: show $digest
    expect: { says: *named }
  - schedule: 60
    expect: { kind: drift, dashboard: *named }
  - click: Approve
    as: robin
    expect: { status: complete, questions: 1, dashboard: "!Overwrites" }
