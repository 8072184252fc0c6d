name: A stale plan updates the same card, notifies its approvers and invalidates the old button
rules: [I7, I12]
policy:
  version: 1
  environments:
    production:
      approvers:
        - { github: robin, slack: U0000ROBIN }
        - { github: alex, slack: U0000ALEX }
      slack: { channel: C0RELEASES, mention: S0RELEASERS }
plan:
  - { id: one, adapter: clerk, op: redirect_allow, url: https://one.acme.example/ }
steps:
  - main: true
  - click: Approve
    as: robin
    expect: { status: complete }
  - main: true
    plan:
      - { id: one, adapter: clerk, op: redirect_allow, url: https://one.acme.example/ }
      - { id: three, adapter: clerk, op: redirect_allow, url: https://three.acme.example/ }
    expect: { status: awaiting, cards: 2 }
  - edit: [{ clerk.delete: { url: https://one.acme.example/ } }]
  - click: Approve
    as: robin
    expect:
      status: awaiting
      stops: [{ cause: drift, differs: true }]
      cards: 2
      card: [Approve, "was out of date"]
      replies: "<@U0000ROBIN>"
  - click: Approve
    as: alex
    expect: { status: complete, clerk: [https://one.acme.example/, https://three.acme.example/], card: "!Reject" }
