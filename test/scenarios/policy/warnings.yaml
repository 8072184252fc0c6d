name: validate warns about likely policy mistakes
policy: { version: 1, environments: { production: { protected: false } } }
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - command: validate
    expect: { exit: 0, says: "protected: false", codes: [POLICY_DOUBTFUL] }
