name: An earlier commit that leaves the plan alone does not exclude its author, and a released change no longer does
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
  - main: true
  - { click: Approve, as: robin, expect: { status: complete } }
  - main: { author: kim, message: Fix a typo }
    as: kim
    files: { README.md: by kim }
    unheard: true
  - main: { author: alex }
    as: alex
    plan: [{ id: vars, adapter: vercel, op: env, values: { MODE: two } }]
    expect: { status: awaiting, card: [With 1 earlier commit, Fix a typo (kim), "!plan change"] }
  - { click: Approve, as: alex, expect: { writes: 0, whisper: may not approve } }
  - { click: Approve, as: kim, expect: { status: complete, vercel: { MODE@production: two } } }
