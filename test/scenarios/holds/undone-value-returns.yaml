name: An author whose approval counts for a colleague's undone change is not told otherwise
rules: [I7, P7]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    production:
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan:
  [&env { id: env, adapter: vercel, op: env, target: production, values: { MODE: one }, environments: [production] }]
steps:
  - main: true
  - { command: approve $digest, as: robin }
  - { main: true, plan: &bad [{ <<: *env, values: { MODE: bad } }] }
  - { command: approve $digest, as: robin }
  - { command: undo $run --restore, as: kim }
  - { command: approve $digest, as: robin }
  - { main: true, plan: [{ <<: *env, values: { MODE: two } }] }
  - { command: approve $digest, as: robin }
  - { open: { branch: again, author: robin }, plan: *bad, as: robin }
  - { merge: squash, as: robin }
  - { comment: /lockkeeper approve $digest, as: kim, expect: { vercel: { MODE@production: two } } }
  - comment: /lockkeeper approve $digest
    as: robin
    expect: { vercel: { MODE@production: bad }, comment: ["!does not count"] }
