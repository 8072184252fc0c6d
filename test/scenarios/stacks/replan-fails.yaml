name: If replanning fails after a state change, the stop is recorded and the run fails with the tool's error
policy:
  version: 1
  environments:
    preview: { stacks: {} }
    production: { stacks: {}, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" } }
steps:
  - main: true
  - stack: { serial: 1, failsPlan: plan-failed }
  - command: approve $digest
    as: robin
    expect:
      status: failed
      lines: { net: { status: error, code: TOOL_FAILED } }
      stops: [{ step: net, cause: state, differs: null }]
