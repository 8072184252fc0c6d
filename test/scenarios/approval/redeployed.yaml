name: An approved production change includes one redeploy
rules: [P7, P8]
plan:
  - { id: one, adapter: vercel, op: env, values: { A: one } }
  - { id: two, adapter: vercel, op: env, values: { B: two }, depends_on: [one] }
steps:
  - main: true
    expect: { status: awaiting, environment: production, writes: 0 }
  - command: approve $digest
    as: robin
    expect:
      exit: 0
      status: complete
      writes: ["POST /**/env", "POST /**/env", "POST /**/deployments"]
      lines:
        one: { status: applied, notes: { redeployed: "true" } }
        two: { status: applied, notes: { redeployed: "true" } }
