name: A one-hour retry delay is respected, and the schedule resumes the line
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    chaos: [{ provider: neon, on: POST /projects/*/branches, fail: { status: 429, retryAfter: 3600 } }]
    expect: { status: partial, lines: { db: { status: waiting } }, neon: [] }
  - schedule: 75
    expect: { status: complete, neon: [feat] }
