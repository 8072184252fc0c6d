name: A production value that was rejected in a pull request's own scope needs a person after the merge
rules: [I7, P7]
policy:
  version: 1
  environments:
    production:
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      rules: [{ name: flags, match: { op: vercel.env, address: "env:production:*:FLAG*" }, then: allow }]
plan:
  - &site { id: site, adapter: vercel, op: env, target: production, values: { SITE: one }, environments: [production] }
steps:
  - main: true
  - { command: approve $digest, as: robin }
  - open: flag
    plan: [*site, &flag { id: flag, adapter: vercel, op: env, target: production, values: { FLAG: bad } }]
    expect: { status: awaiting }
  - { comment: /lockkeeper reject $digest not this value, as: robin }
  - main: true
    plan: [*site, &other { <<: *site, id: other, values: { FLAG_TWO: fine } }]
    expect: { status: complete }
  - main: true
    plan: [*site, *other, *flag]
    expect: { status: awaiting, writes: 0, check: { says: not this value } }
