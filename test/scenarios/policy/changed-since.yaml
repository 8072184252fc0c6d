name: A run uses the current policy
plan: [{ id: db, adapter: neon, op: branch, name: feat }]
steps:
  - open: feat
    expect: { status: complete, neon: [feat] }
  - policy: { version: 1, environments: { preview: { providers: { neon: [{ project: another-one }] } } } }
  - push: true
    expect: { status: failed, problem: { code: POLICY_DENIED, says: neon }, requests: 0, neon: [feat] }
