name: A preview whose line writes to production waits for production’s checks
rules: [P18]
policy:
  version: 1
  environments:
    production:
      wait_for: [test]
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { MODE: one } }
steps:
  - open: feat
    expect: { writes: 0, summaries: { lockkeeper / preview: ["Waiting for checks: test"] } }
  - ciCheck: { name: test }
    expect: { status: awaiting, environment: preview }
