name: A provider block that policy does not list may not be used
policy: { version: 1, environments: { preview: { providers: { neon: [{ project: another-one }] } } } }
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    expect: { status: failed, problem: { code: POLICY_DENIED, says: neon }, requests: 0 }
