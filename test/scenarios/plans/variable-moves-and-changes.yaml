name: One variable of a line moves to another plan and changes in the same commit, whichever plan runs first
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
plan: [{ id: vars, adapter: vercel, op: env, values: { STAYS: one, MOVES: one } }]
steps:
  - open: feat
  - push: true
    backwards: true
    plan: [{ id: vars, adapter: vercel, op: env, values: { STAYS: one } }]
    files:
      data.plan.yaml: |
        version: 1
        providers: { neon: { project: calm-river-12345678 }, vercel: { project: storefront, team: team_7GhJk2LmNp4QrSt6UvWx8YzA } }
        changes: [{ id: more, adapter: vercel, op: env, values: { MOVES: two } }]
    expect: { runs: [complete, complete], drift: [], vercel: { STAYS@preview/feat: one, MOVES@preview/feat: two } }
  - push: true
    twice: true
    plan: [{ id: vars, adapter: vercel, op: env, values: { STAYS: one, MOVES: three } }]
    files:
      data.plan.yaml: |
        version: 1
        providers: { neon: { project: calm-river-12345678 }, vercel: { project: storefront, team: team_7GhJk2LmNp4QrSt6UvWx8YzA } }
        changes: []
    expect: { status: complete, drift: [], vercel: { MOVES@preview/feat: three } }
  - close: true
    expect: { vercel: { STAYS@preview/feat: null, MOVES@preview/feat: null } }
