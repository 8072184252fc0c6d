name: When Vercel skips the build after the run completed, the last built commit is rebuilt
rules: [P8]
plan: [{ id: env, adapter: vercel, op: env, values: { MODE: one } }]
steps:
  - main: true
  - command: approve $digest
    as: robin
  - deployment: READY
  - main: true
    plan: [{ id: env, adapter: vercel, op: env, values: { MODE: two } }]
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - edit: [{ vercel.finish: { sha: $sha, state: CANCELED } }]
    expect: { live: { code: earlier, hasValues: false } }
  - schedule: 15
    expect: { writes: [POST /**/deployments] }
  - edit: [{ vercel.finish: {} }]
  - schedule: 15
    expect: { writes: 0, live: { code: earlier, hasValues: true } }
