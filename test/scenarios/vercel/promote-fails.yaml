name: A failed Vercel promotion fails the run and leaves automatic promotion off
rules: [P8]
settings: { vercel: { outcome: READY, promotionFails: true } }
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
      lines: { release: { code: EXTERNAL_FAILED, says: production domain } }
      live: { code: earlier, automatic: false }
