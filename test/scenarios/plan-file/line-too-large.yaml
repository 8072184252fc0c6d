name: A line too large for a ledger item is refused with a suggested fix
plan:
  version: 1
  providers: { vercel: { project: prj_Qm4tT8cVb2XyLw6RkZs1HdNf3PaE, team: team_7GhJk2LmNp4QrSt6UvWx8YzA } }
  changes: [{ id: env, adapter: vercel, op: env, branch: feat, values: { A: $large, B: $large, C: $large, D: $large } }]
steps:
  - open: feat
    expect: { status: failed, problem: { code: LINE_TOO_LARGE, says: env }, requests: 0 }
