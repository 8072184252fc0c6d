name: A line that writes to a protected environment requires approval in any run
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: live } }
steps:
  - open: feat
    expect: { status: awaiting, environment: preview, writes: 0 }
  - command: approve $digest
    as: robin
    expect: { exit: 0, status: complete, vercel: { APP_MODE@production: live } }
