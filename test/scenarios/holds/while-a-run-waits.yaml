name: A hold stops an approved release that waits for a manual step, until it is approved anew
rules: [I7, P7]
plan:
  - { id: early, adapter: vercel, op: env, values: { EARLY: one } }
  - { id: dns, adapter: manual, op: step, title: Point the domain, instructions: Add the record. }
  - { id: url, adapter: clerk, op: redirect_allow, url: "https://shop.example.test/", depends_on: [dns] }
steps:
  - main: true
  - { command: approve $digest, as: robin, expect: { status: partial } }
  - { command: hold production --reason "Not today", as: robin }
  - command: confirm dns --env production --branch main
    as: robin
    expect: { status: awaiting, writes: 0, check: { says: production is held } }
  - { command: approve $digest, as: robin, expect: { status: complete, writes: [POST /redirect_urls] } }
