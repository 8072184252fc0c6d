name: A preview can neither change nor recreate what a protected environment has taken from it
rules: [I13, I5]
policy:
  version: 1
  events: { push: [staging] }
  environments:
    staging:
      protected: true
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan: &one
  version: 1
  environments: [preview, staging]
  providers: &providers { vercel: { project: storefront, team: team_7GhJk2LmNp4QrSt6UvWx8YzA } }
  changes: [{ id: vars, adapter: vercel, op: env, target: preview, branch: "*", values: { MODE: one } }]
steps:
  - open: feat
  - main: true
    plan: *one
    expect: { status: awaiting, environment: staging }
  - press: approve
    as: robin
    expect: { status: complete, writes: 0 }
  - push: true
    on: feat
    plan:
      version: 1
      environments: [preview, staging]
      providers: *providers
      changes: [{ id: vars, adapter: vercel, op: env, target: preview, branch: "*", values: { MODE: two } }]
    expect: { status: failed, writes: 0, lines: { vars: { code: OWNED_BY_OTHER_SCOPE, says: staging } } }
  - push: true
    plan: *one
    expect: { status: complete, managed: 0 }
  - command: recreate vars
    expect: { status: failed, writes: 0, says: "!yourself" }
  - close: true
    expect: { status: complete, writes: 0, vercel: { MODE@preview: one } }
