name: Commands on a card and on the dashboard name the plan file, the environment and the branch
rules: [P7]
policy:
  version: 1
  plans: [{ name: main, path: infra/plan.yaml }]
  events: { push: [production] }
  dashboard: { enabled: true }
  environments:
    production:
      drift: { enabled: true, schedule: 1h }
      approvers:
        - { github: robin, slack: U0000ROBIN, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, slack: U0000ALEX, aws: "arn:aws:iam::111122223333:user/alex" }
      slack: { channel: C0RELEASES }
plan: none
steps:
  - main: true
    files:
      infra/plan.yaml: |
        version: 1
        providers: { neon: { project: calm-river-12345678 }, vercel: { project: storefront, team: team_7GhJk2LmNp4QrSt6UvWx8YzA } }
        changes: [{ id: db, adapter: neon, op: branch, name: live }, { id: env, adapter: vercel, op: env, target: production, values: { MODE: one } }]
  - click: Approve
    as: robin
  - main: true
    files:
      infra/plan.yaml: |
        version: 1
        providers: { vercel: { project: storefront, team: team_7GhJk2LmNp4QrSt6UvWx8YzA } }
        changes: [{ id: env, adapter: vercel, op: env, target: production, values: { MODE: two } }]
    expect:
      check:
        says: "run `lockkeeper resource prune db --env production --branch main --plan infra/plan.yaml --installation lockkeeper`"
  - click: Approve
    as: robin
    expect:
      status: complete
      dashboard: "`lockkeeper resource prune --env production --branch main --plan infra/plan.yaml --installation lockkeeper`"
  - edit: [{ vercel.set: { key: MODE, target: production, value: by hand } }]
  - schedule: 60
    expect:
      card: '`lockkeeper drift accept env --until 7d --reason "why" --env production --branch main --plan infra/plan.yaml --installation lockkeeper`'
