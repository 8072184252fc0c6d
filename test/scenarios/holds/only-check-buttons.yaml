name: Where no channel has commands, a hold says to Approving the next release
rules: [P7]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    production: { approval_channels: [check], approvers: [{ github: robin }] }
plan: [{ id: banner, adapter: vercel, op: env, target: production, values: { BANNER: one } }]
steps:
  - main: true
  - { press: reject, as: robin }
  - command: status --env production
    expect: { says: [Approving the next release, "!lockkeeper env unhold"] }
