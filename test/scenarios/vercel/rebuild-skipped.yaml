name: When Vercel skips the rebuild too, the run fails and the redeploy stays due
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
  - edit: [{ vercel.finish: { state: CANCELED } }]
  - schedule: 15
    expect:
      status: failed
      writes: 0
      lines: { env: { code: REDEPLOY_FAILED, says: Ignored Build Step } }
      vercel: { MODE@production: two }
  - schedule: 15
    expect: { runs: [] }
