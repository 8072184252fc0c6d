name: An approval covers adopting a resource, but a value created meanwhile needs a new approval
rules: [I7]
plan: [{ id: env, adapter: vercel, op: env, values: { MODE: ours } }]
steps:
  - edit: [{ vercel.add: { key: MODE, target: production, value: theirs } }]
  - main: true
    expect: { status: awaiting, lines: { env: { status: adopt } }, writes: 0 }
  - edit: [{ vercel.set: { key: MODE, target: production, value: theirs again } }]
  - command: approve $digest
    as: robin
    expect:
      exit: 2
      status: awaiting
      lines: { env: { status: adopt } }
      writes: 0
      vercel: { MODE@production: theirs again }
  - command: approve $digest
    as: robin
    expect:
      exit: 0
      status: complete
      lines: { env: { status: applied, notes: { adopted: "~MODE" } } }
      vercel: { MODE@production: ours }
      ledger: { env: ["adopted env:production:*:MODE"] }
