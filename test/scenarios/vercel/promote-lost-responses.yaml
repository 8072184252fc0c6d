name: A Vercel promotion is sent once despite lost responses and duplicate messages
rules: [P4, P8]
settings: { vercel: { outcome: READY, outcomeMs: 60000 } }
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
    twice: true
    chaos: [{ provider: vercel, on: POST /**/promote/*, drop: true }]
    expect:
      {
        status: complete,
        writes: [POST /**/env, POST /**/deployments, POST /**/promote/*, PATCH /v9/projects/*],
        live: { code: tip, hasValues: true, automatic: false },
      }
  - main: true
  - command: approve $digest
    as: robin
    chaos: [{ provider: vercel, on: PATCH /v9/projects/*, drop: true }]
    expect: { status: complete, live: { code: tip, hasValues: true, automatic: false } }
