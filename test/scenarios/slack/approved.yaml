name: An approver's click applies the plan, and the Slack card names the approver
rules: [I7, I10]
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
    expect:
      {
        status: awaiting,
        cards: 1,
        card: ["Approval required in production", "create `Neon branch production`", Approve, Reject],
        writes: 0,
      }
  - click: Approve
    as: stranger
    expect: { http: 200, whisper: "slack: U0STRANGER", cards: 1, card: Approve, writes: 0 }
  - click: Approve
    as: robin
    expect:
      status: complete
      neon: [production]
      whisper: Your approval of plan
      cards: 1
      card: ["Applied: 1 created", robin approved plan, "!Reject"]
  - clickAgain: true
    expect: { http: 200, writes: 0, neon: [production], cards: 1 }
