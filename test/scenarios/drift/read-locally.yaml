name: A local drift read uses the current plan and scope, and reports pending and unclaimed resources
rules: [I4]
host: machine
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }
  - { id: more, adapter: vercel, op: env, branch: feat, values: { THEIRS: ours } }
world: [{ vercel.add: { key: THEIRS, branch: feat, value: theirs } }]
steps:
  - command: drift --branch feat --text
    expect:
      exit: 0
      writes: 0
      says:
        - "scope branch-feat: 1 pending, 1 unclaimed"
        - '+ env["env:preview:feat:MODE"]'
        - 'more["env:preview:feat:THEIRS"]'
  - command: drift --branch feat --text --read state
    expect: { exit: 0, requests: 0, says: ["2 pending", "+ env ", "+ more"] }
  - command: drift --branch feat --stream --resource more
    expect:
      exit: 0
      writes: 0
      says: ['{"type":"drift-start"', '{"type":"drift-settle"', '"status":"unclaimed"', "!env:preview:feat:MODE"]
  - command: drift --branch feat --fail-on-drift
    chaos: [{ provider: vercel, on: "GET /**", times: 200, fail: { status: 403 } }]
    expect: { exit: 1, writes: 0, code: PROVIDER_AUTH }
