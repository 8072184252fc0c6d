name: A line that selects another, empty state is refused, and applies again once it is corrected
rules: [P9]
policy:
  version: 1
  environments:
    { production: { stacks: {}, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] } }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, backend_config: { key: orders }, variables: { a: "1" } }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - main: true
    plan:
      - id: net
        adapter: terraform
        op: root
        path: infra/net
        backend_config: { key: odrers }
        variables: { a: "1" }
    expect: { status: failed, lines: { net: { status: blocked, code: STATE_CHANGED } } }
  - main: true
    plan:
      - id: net
        adapter: terraform
        op: root
        path: infra/net
        backend_config: { key: orders }
        variables: { a: "1" }
    expect: { status: complete, lines: { net: unchanged } }
