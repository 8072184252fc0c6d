name: A plan warns about Vercel settings that bypass the gate or never promote, without changing the digest
rules: [P7]
plan: [{ id: env, adapter: vercel, op: env, values: { MODE: one } }]
steps:
  - main: true
    expect:
      { status: awaiting, warnings: [{ code: GATE_BYPASSED, hint: "op: promote" }], check: { says: before approval } }
  - command: plan --env production
    expect: { exit: 0, says: before approval }
  - edit: [{ vercel.project: { autoAssignCustomDomains: false } }]
  - command: approve $digest
    as: robin
    expect: { status: complete, questions: 1, warnings: [NOT_PROMOTED] }
