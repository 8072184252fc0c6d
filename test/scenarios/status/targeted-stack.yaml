name: Status says that a targeted apply changed only a part of its stack
policy:
  version: 1
  events: { push: [preview] }
  environments:
    preview: { stacks: {} }
    production: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] }
plan: [&net { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1", b: "1" } }]
steps:
  - main: true
    files: { infra/net/main.tf: "" }
  - stack: { lock: { who: someone } }
  - main: true
    plan: [{ <<: *net, variables: { a: "2", b: "2" } }]
    expect: { status: failed }
  - stack: { lock: null }
  - command: apply --only net --target thing.a
    expect: { status: complete }
  - command: status
    expect: { says: "`net` may have some of this commit’s changes" }
  - command: apply
  - command: status
    expect: { says: "!may have some" }
