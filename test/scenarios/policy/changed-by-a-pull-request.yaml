name: A pull request's policy change is reported and validated, but the current policy applies
plan: [{ id: db, adapter: neon, op: branch, name: feat }]
steps:
  - open: feat
    files:
      lockkeeper.yaml: "version: 1

        environments: { preview: { expire: 1h } }\n"
    expect:
      status: complete
      warnings: [{ code: POLICY_CHANGED }]
      comment: ["changes lockkeeper.yaml", "1 error", "unknown key"]
  - push: true
    files:
      lockkeeper.yaml: "version: 1

        environments: { preview: { expires: 1h } }\n"
    expect: { status: complete, comment: ["changes lockkeeper.yaml", "!mistake"] }
