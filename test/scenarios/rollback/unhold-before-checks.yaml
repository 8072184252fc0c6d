name: Lifting the hold does not release a faulty commit whose revert waits for its checks
rules: [P18, P19]
world: [{ vercel.project: { customEnvironments: [staging] } }]
policy:
  version: 1
  events: { pull_request: [], push: [staging] }
  environments:
    staging:
      wait_for: [test]
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan:
  - { id: mode, adapter: vercel, op: env, custom_environment: staging, values: { MODE: good }, environments: [staging] }
steps:
  - main: true
  - ciCheck: { name: test }
  - main: true
    plan:
      - {
          id: mode,
          adapter: vercel,
          op: env,
          custom_environment: staging,
          values: { MODE: faulty },
          environments: [staging],
        }
  - ciCheck: { name: test }
  - command: rollback --env staging
    as: kim
    expect: { status: complete }
  - main: true
  - ciCheck: { name: test }
    expect: { status: awaiting, writes: 0 }
  - main: true
    plan:
      - {
          id: mode,
          adapter: vercel,
          op: env,
          custom_environment: staging,
          values: { MODE: good },
          environments: [staging],
        }
  - command: unhold staging
    as: robin
    expect: { writes: 0, says: [gives way to commit, Waits for checks] }
  - ciCheck: { name: test }
    expect: { status: complete, writes: 0 }
