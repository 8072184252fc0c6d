name: A line that moves into an invalid plan is not pruned
rules: [I13]
policy:
  {
    version: 1,
    plans: [{ name: main, path: release.plan.yaml }, { name: data, path: data.plan.yaml }],
    environments:
      {
        production:
          {
            approvers:
              [
                { github: kim, aws: "arn:aws:iam::111122223333:user/kim" },
                { github: robin, aws: "arn:aws:iam::111122223333:user/robin" },
                { github: alex, aws: "arn:aws:iam::111122223333:user/alex" },
              ],
          },
      },
  }
plan: [{ id: db, adapter: neon, op: branch }]
steps:
  - open: feat
  - push: true
    plan: []
    files:
      data.plan.yaml: |
        version: 1
        providers: { neon: { project: calm-river-12345678 }, vercel: { project: storefront, team: team_7GhJk2LmNp4QrSt6UvWx8YzA } }
        changes: [{ id: db, adapter: neon, op: branch, parnet: main }]
  - command: prune db
    expect: { status: failed, writes: 0, lines: { db: { code: RESOURCE_IN_USE, says: data.plan.yaml is invalid } } }
  - command: destroy
    expect: { status: failed, neon: [lockkeeper/preview/pr-1] }
  - push: true
    files:
      data.plan.yaml: |
        version: 1
        providers: { neon: { project: calm-river-12345678 }, vercel: { project: storefront, team: team_7GhJk2LmNp4QrSt6UvWx8YzA } }
        changes: [{ id: db, adapter: neon, op: branch }]
    expect: { writes: 0, drift: [] }
  - close: true
    expect: { neon: [] }
