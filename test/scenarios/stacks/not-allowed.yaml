name: Without a stacks policy, no tool runs and no secret is read
rules: [P9]
policy: { version: 1 }
plan:
  - { id: net, adapter: terraform, op: root, path: infra/net }
steps:
  - open: feat
    expect: { status: failed, problem: POLICY_DENIED }
