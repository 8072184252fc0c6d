name: The answer to a vote names a removal that still waits
rules: [I7, P7]
policy:
  version: 1
  environments:
    production:
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      allow_self: true
plan: [{ id: url, adapter: clerk, op: redirect_allow, url: "https://shop.example.test/" }]
steps:
  - { main: true }
  - { command: approve $digest, as: robin }
  - { command: hold production --reason "Look first", as: robin }
  - { command: destroy --env production --branch main, as: robin, expect: { status: awaiting } }
  - minutes: 1
  - { command: unhold production, as: robin, expect: { says: "destroy is waiting, and this vote does not approve it" } }
