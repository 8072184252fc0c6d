name: A partial release leaves the whole release of its commit pending, and is approved under a digest of its own
rules: [I7, I12]
policy:
  version: 1
  environments:
    preview: { stacks: {} }
    production:
      stacks: {}
      slack: { channel: C0RELEASES }
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: alex }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" } }
  - { id: app, adapter: terraform, op: root, path: infra/app, variables: { b: "2" } }
steps:
  - open: feat
    plan: []
  - push: true
    plan:
      - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" }, environments: [production] }
      - { id: app, adapter: terraform, op: root, path: infra/app, variables: { b: "2" }, environments: [production] }
  - merge: true
    expect: { status: awaiting, cards: 1 }
  - minutes: 1
  - comment: /lockkeeper apply --only net
    as: kim
    expect:
      runs: [awaiting]
      cards: 2
      card: [Approval required for a partial release in production, "Left out: `app`."]
      comment: ["Partial release: only `net`", "Left out: `app`", (partial release)]
      check: { conclusion: action_required, title: (partial release), says: ["Left out: `app`", '"only":["net"]'] }
  - command: show $digest
    expect: { says: ["Partial release: only net"] }
  - command: diff $digest1 $digest
    expect: { says: [The selection] }
  - press: approve
    as: robin
    expect:
      runs: [complete]
      lines: { net: applied }
      comment: ["Applied: 1 created (partial release)"]
      checks: { lockkeeper / production: [action_required], lockkeeper / production · partial: [neutral] }
  - command: approve $digest1
    as: robin
    expect:
      status: awaiting
      questions: 2
      lines: { net: unchanged, app: create }
      report: { selection: null }
  - command: approve $digest2
    as: robin
    expect: { status: complete, lines: { app: applied }, check: success }
