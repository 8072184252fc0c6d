name: A release that fails before its approval request is reported on the merged pull request and in Slack
rules: [I11]
policy:
  version: 1
  environments:
    production: { approvers: [{ github: robin, slack: U0000ROBIN }], slack: { channel: C0RELEASES } }
secrets: { preview/PAY_KEY: canary-for-previews-only }
plan:
  - { id: vars, adapter: vercel, op: env, values: { PAY_KEY: { secret: "env://PAY_KEY" } } }
steps:
  - open: feat
  - merge: true
    expect: { comment: [production, SECRET_UNRESOLVED], card: [SECRET_UNRESOLVED], cards: 1 }
  - schedule: 15
    expect: { cards: 1 }
