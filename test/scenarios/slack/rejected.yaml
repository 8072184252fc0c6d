name: A rejection in Slack ends the run, and the button of the old card approves nothing afterwards
rules: [I7]
policy:
  version: 1
  environments:
    production:
      approvers:
        - { github: robin, slack: U0000ROBIN }
        - { github: alex, slack: U0000ALEX }
      slack: { channel: C0RELEASES, mention: S0RELEASERS }
plan: [{ id: db, adapter: neon, op: branch, name: "${ctx.env}" }]
steps:
  - main: true
    expect: { status: awaiting, cards: 1 }
  - click: Reject
    as: alex
    expect: { status: rejected, neon: [], cards: 1, card: ["Rejected, no changes made", "!Approve"], writes: 0 }
  - click: { button: Approve, first: true }
    as: robin
    expect: { neon: [], whisper: is no longer waiting for approval, writes: 0 }
