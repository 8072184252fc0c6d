name: Closing a pull request needs approval to remove its resources in a protected environment
rules: [I7]
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: live } }
steps:
  - open: feat
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - close: true
    expect:
      kind: destroy
      status: awaiting
      lines: { env: delete }
      writes: 0
      vercel: { APP_MODE@production: live }
      check: action_required
      comment: ["Approval required", "delete"]
  - command: approve $digest
    as: robin
    expect: { exit: 0, kind: destroy, status: complete, lines: { env: destroyed }, vercel: {}, managed: 0 }
