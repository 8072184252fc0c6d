name: Previews, a plan that is invalid or denied fails the check without a preview
rules: [P13]
plan: &valid
  - { id: db, adapter: neon, op: branch, name: "${ctx.scope}" }
policy: { version: 1, environments: { preview: { previews: { label: preview, max: 1 } } } }
steps:
  - open: one
    plan: &invalid [{ id: db, adapter: neon, op: branch, nmae: typo }]
    expect:
      runs: [failed]
      requests: 0
      comment: [PARAM_INVALID, "add the label `preview`"]
      checks: { lockkeeper / preview: [failure], lockkeeper / production after merge: [failure] }
  - { schedule: 15, expect: { runs: [] } }
  - { push: true, plan: *valid, expect: { runs: [skipped], check: neutral } }
  - { label: preview, expect: { neon: [pr-1], comment: "!no text" } }
  - open: { branch: two, labels: [preview] }
    plan: [{ id: migrate, adapter: command, op: run, run: [migrate] }]
    expect: { runs: [failed], check: failure, comment: [POLICY_DENIED, when a place is free] }
  - { comment: /lockkeeper retry, expect: { runs: [failed], check: failure } }
  - { close: true, expect: { comment: [only while it is open, "!reopen"] } }
  - { push: true, on: one, plan: *invalid, expect: { check: failure, neon: [pr-1] } }
  - unlabel: preview
    expect:
      kind: destroy
      status: complete
      neon: []
      check: { conclusion: failure, title: "Preview removed: label missing; plan refused: PARAM_INVALID" }
      comment: "unknown key `nmae`"
  - { schedule: 15, expect: { runs: [] } }
