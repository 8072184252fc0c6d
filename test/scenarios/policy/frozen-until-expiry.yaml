name: An approved request that expires during a freeze names the freeze as the cause
rules: [P7, I7]
policy:
  version: 1
  environments:
    production: { expires: 1h, approvers: [{ github: alex, aws: "arn:aws:iam::111122223333:user/alex" }] }
plan: [{ id: db, adapter: neon, op: branch, name: "${ctx.env}" }]
steps:
  - main: true
    expect: { status: awaiting }
  - command: freeze production --until 2h --reason "year end"
    as: alex
  - command: approve $digest
    as: alex
    expect: { exit: 2, code: FROZEN, writes: 0 }
  - schedule: 61
    expect:
      status: expired
      writes: 0
      neon: []
      check:
        conclusion: timed_out
        title: ["Expired during a freeze", "no changes made"]
        says: ["alex approved", "production is frozen until"]
