name: A commit stays released when its second release is rejected
rules: [I7, P7]
policy:
  version: 1
  environments:
    production:
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      allow_self: true
steps:
  - open: first
    plan:
      [{ id: url, adapter: clerk, op: redirect_allow, url: "https://shop.example.test/", environments: [production] }]
  - merge: true
  - { command: approve $digest, as: robin }
  - minutes: 1
  - { comment: /lockkeeper recreate url --env production, as: robin, expect: { status: awaiting } }
  - { command: reject $digest, as: robin }
  - minutes: 1
  - { command: unhold production, as: robin, expect: { says: No commit is waiting } }
  - { command: status --env production, expect: { says: [Released, "!Stopped"] } }
