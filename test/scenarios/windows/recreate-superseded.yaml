name: A superseded recreate says that its command must be repeated
rules: [P7]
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
  - minutes: 1
  - main: true
    files: { README.md: typo }
    expect: { comments: { first: [repeat its command] } }
