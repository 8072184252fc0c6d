name: Restoring an adopted production value requires approval
rules: [I7, I5]
plan: [{ id: env, adapter: vercel, op: env, target: production, values: { MODE: ours } }]
world: [{ vercel.add: { key: MODE, target: production, value: theirs } }]
steps:
  - main: true
    as: alex
    expect: { status: awaiting, lines: { env: adopt } }
  - command: approve $digest
    as: robin
    expect: { status: complete, vercel: { MODE@production: ours } }
  - command: destroy --env production --branch main
    expect: { exit: 2, status: awaiting, lines: { env: update }, writes: 0, vercel: { MODE@production: ours } }
  - command: approve $digest
    as: robin
    expect:
      { exit: 0, status: complete, vercel: { MODE@production: theirs }, kept: ["~original value restored"], managed: 0 }
