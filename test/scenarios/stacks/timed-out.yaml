name: A tool that exceeds its time limit is stopped and reported
rules: [P9]
policy:
  version: 1
  environments:
    preview: { stacks: {} }
    production: { stacks: {}, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net }
steps:
  - stack: { fails: timed-out }
  - open: feat
    expect: { status: failed, lines: { net: { status: failed, code: WAIT_TIMEOUT } } }
