name: A resource that two plans declare differently stops the second, which offers a move
rules: [I13, I5]
policy:
  version: 1
  plans: [{ name: main, path: release.plan.yaml }, { name: data, path: data.plan.yaml }]
  environments:
    production:
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
plan: [{ id: vars, adapter: vercel, op: env, values: { MODE: one } }]
steps:
  - open: feat
  - push: true
    files:
      data.plan.yaml: |
        version: 1
        providers: { neon: { project: calm-river-12345678 }, vercel: { project: storefront, team: team_7GhJk2LmNp4QrSt6UvWx8YzA } }
        changes: [{ id: more, adapter: vercel, op: env, values: { MODE: two } }]
    expect: { vercel: { MODE@preview/feat: one } }
  - command: apply --plan data.plan.yaml
    expect:
      status: failed
      lines: { more: { code: OWNED_BY_OTHER_SCOPE, says: lockkeeper resource move vars --to data --as more } }
