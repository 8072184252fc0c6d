name: A tool that reports unapproved changes causes a warning, although the line is applied
policy:
  version: 1
  environments:
    { production: { stacks: {}, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] } }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" } }
steps:
  - main: true
  - stack: { differs: [thing.a] }
  - command: approve $digest
    as: robin
    expect: { status: complete, lines: { net: applied }, warnings: [{ code: TOOL_DIFFERED, says: [thing.a] }] }
