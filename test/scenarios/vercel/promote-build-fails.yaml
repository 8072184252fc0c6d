name: A failed Vercel build is neither promoted nor rebuilt in a loop
rules: [P8]
settings: { vercel: { outcome: ERROR, outcomeMs: 60000 } }
world: [{ vercel.project: { autoAssignCustomDomains: false } }]
secrets: { API_KEY: canary-first-5f1c9a }
plan:
  - { id: release, adapter: vercel, op: promote }
  - { id: env, adapter: vercel, op: env, sensitive: true, values: { API_KEY: { secret: "env://API_KEY" } } }
steps:
  - main: true
    expect: { status: awaiting, writes: 0, warnings: [] }
  - command: approve $digest
    as: robin
    expect:
      status: failed
      lines: { release: { code: EXTERNAL_FAILED } }
      writes: [POST /**/env, POST /**/deployments, DELETE /**/env/*]
      live: { code: none }
      notUndone: []
