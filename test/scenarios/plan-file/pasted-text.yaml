name: A placeholder pasted from plan output is refused
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: "(pending ← env.preview_url)" }
steps:
  - open: feat
    expect: { status: failed, problem: { code: PLAN_INVALID, says: [cb, "from: line.output"] }, requests: 0 }
