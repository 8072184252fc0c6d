name: An author cannot release their own plan alone before the first release, nor after a lost webhook
rules: [I7]
policy:
  version: 1
  environments:
    production:
      approvers:
        - { github: kim, slack: U00000KIM }
        - { github: robin, slack: U0000ROBIN }
        - { github: alex, slack: U0000ALEX }
      slack: { channel: C0RELEASES }
plan: [{ id: vars, adapter: vercel, op: env, values: { MODE: one } }]
steps:
  - { main: true, unheard: true }
  - main: { author: alex, message: Fix a typo }
    as: alex
    files: { README.md: by alex }
    expect:
      status: awaiting
      card: [With 1 earlier commit, plan change, started the release counts as an author]
      check: { says: not released yet }
  - { click: Approve, as: kim, expect: { writes: 0, card: "Approved: 1 of 2" } }
  - { click: Approve, as: robin, expect: { status: complete, vercel: { MODE@production: one } } }
