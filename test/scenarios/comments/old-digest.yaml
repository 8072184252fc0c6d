name: An approval that is repeated gets no reply, unless it is pasted on the next pull request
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
