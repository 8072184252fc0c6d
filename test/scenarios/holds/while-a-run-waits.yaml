name: A hold stops an approved release that waits for a manual step, until it is approved anew
rules: [I7, P7]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    production: { approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  - { id: early, adapter: vercel, op: env, values: { EARLY: one } }
  - { id: dns, adapter: manual, op: step, title: Point the domain, instructions: Add the record. }
  - { id: url, adapter: clerk, op: redirect_allow, url: "https://shop.example.test/", depends_on: [dns] }
steps:
  - open: dns
  - merge: squash
  - { command: approve $digest, as: robin, expect: { status: partial } }
  - { comment: /lockkeeper hold not today, as: robin, expect: { comment: production is held } }
  - command: confirm dns --env production --branch main
    as: robin
    expect: { status: awaiting, writes: 0, check: { says: production is held } }
  - { command: approve $digest, as: robin, expect: { status: complete, writes: [POST /redirect_urls] } }
