name: A freeze during the recheck holds the run and keeps its approval
rules: [P7, I7]
policy:
  version: 1
  environments:
    production:
      recheck: true
      approvers:
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: live } }
steps:
  - main: true
    expect: { status: awaiting, writes: 0 }
  - command: approve $digest
    as: alex
    meanwhile:
      at: GET /**/env
      do: [{ command: freeze production --until 2h --reason "year end", as: robin }]
    expect:
      exit: 2
      status: awaiting
      questions: 1
      writes: 0
      check: { conclusion: action_required, says: "is frozen until" }
      runLog: ["rechecking", "!plan.stale"]
  - schedule: 30
    expect: { status: awaiting, writes: 0 }
  - command: unfreeze production
    as: robin
    expect: { exit: 0, status: complete, questions: 1, vercel: { APP_MODE@production: live } }
