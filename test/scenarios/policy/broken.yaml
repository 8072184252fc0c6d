name: An invalid policy stops every run and never falls back to the defaults
policy: "version: 1\nenvironmentz: {}\n"
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    expect: { writes: 0, neon: [] }
  - command: apply
    expect: { exit: 2, code: POLICY_INVALID, says: environmentz }
