name: A line that moves to another plan keeps its resource, and leaves no orphan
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
steps:
  - main: true
    plan: [{ id: db, adapter: neon, op: branch }]
  - command: approve $digest
    as: robin
  - main: true
    plan: []
    files:
      data.plan.yaml: |
        version: 1
        providers: { neon: { project: calm-river-12345678 }, vercel: { project: storefront, team: team_7GhJk2LmNp4QrSt6UvWx8YzA } }
        changes: [{ id: database, adapter: neon, op: branch }]
    expect: { runs: [complete, complete], writes: 0, drift: [] }
  - command: prune db --env production
    as: robin
    expect: { code: USAGE, neon: [lockkeeper/production/main] }
  - command: destroy --env production --plan data.plan.yaml
    as: robin
  - command: approve $digest
    as: alex
    expect: { status: complete, neon: [] }
