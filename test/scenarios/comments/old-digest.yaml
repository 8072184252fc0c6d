name: An old digest is refused and leads to the waiting plan, unless it only repeats a decision on its own pull request
plan: [&env { id: env, adapter: vercel, op: env, values: { MODE: one } }]
steps:
  - open: feat
  - merge: true
  - comment: /lockkeeper approve $digest
    as: robin
    expect: { status: complete }
  - comment: /lockkeeper approve $digest
    as: robin
    expect: { runs: [], comment: "!was not accepted" }
  - open: next
    plan: [{ <<: *env, values: { MODE: two } }]
  - merge: true
    expect: { status: awaiting }
  - comment: /lockkeeper approve $digest1
    as: robin
    expect: { runs: [], writes: 0, comment: [was not accepted, is no longer waiting for approval] }
  - open: last
    plan: [{ <<: *env, values: { MODE: three } }]
  - merge: true
  - comment: /lockkeeper approve $digest2
    on: next
    as: robin
    expect: { runs: [], writes: 0, comments: { next: [was not accepted, Review and decide it on pull request 3] } }
