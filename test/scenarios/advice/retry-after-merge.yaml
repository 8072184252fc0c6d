name: An expired release is requested again from its merged pull request
rules: [P6, P7]
plan:
  - { id: env, adapter: vercel, op: env, values: { MODE: one } }
steps:
  - open: feat
  - merge: true
  - schedule: 3600
    expect: { status: expired, comment: ["To request approval again", "`/lockkeeper retry "] }
  - comment: /lockkeeper approve $digest
    as: robin
    expect: { runs: [], comment: ["comment `/lockkeeper retry "] }
  - comment: /lockkeeper retry $run
    as: stranger
    expect: { runs: [] }
  - comment: /lockkeeper retry $run
    twice: true
    expect: { runs: [awaiting], environment: production, writes: 0 }
  - schedule: 3600
    expect: { status: expired }
  - comment: /lockkeeper retry
    twice: true
    expect: { runs: [awaiting], environment: production, writes: 0 }
  - minutes: 1
  - comment: /lockkeeper approve $digest
    as: robin
    expect: { status: complete, vercel: { MODE@production: one } }
  - comment: /lockkeeper retry
    expect: { runs: [] }
