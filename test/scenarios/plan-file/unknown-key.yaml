name: An unknown key is refused with the closest match
plan:
  version: 1
  provider: { neon: { project: calm-river-12345678 } }
  changes: []
steps:
  - open: feat
    expect: { status: failed, problem: { code: PLAN_INVALID, says: provider }, requests: 0 }
