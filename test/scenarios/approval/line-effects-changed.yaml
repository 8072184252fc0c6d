name: A line whose effects differ from the approved ones writes nothing and needs a new approval
rules: [I7, I12]
plan:
  - { id: one, adapter: clerk, op: redirect_allow, url: https://one.acme.example/ }
  - { id: two, adapter: vercel, op: env, target: production, values: { APP_MODE: live }, depends_on: [one] }
steps:
  - main: true
  - command: approve $digest
    as: robin
    meanwhile:
      at: POST /redirect_urls
      do: [{ edit: [{ vercel.add: { key: APP_MODE, target: production, value: theirs } }] }]
    expect:
      {
        exit: 2,
        status: awaiting,
        check: { says: ["Already applied under an earlier approval"] },
        says: "earlier approval:\n  - Clerk redirect",
        lines: { two: adopt },
        stops: [{ step: two, cause: drift }],
        vercel: { APP_MODE@production: theirs },
        writes: 1,
      }
