name: A force push applies the new head
rules: [P6]
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: one } }
steps:
  - open: feat
  - edit:
      [
        {
          github.push:
            {
              branch: feat,
              force: true,
              files:
                {
                  release.plan.yaml: "version: 1\nproviders: { vercel: { project: prj_Qm4tT8cVb2XyLw6RkZs1HdNf3PaE } }\nchanges: [{ id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: forced } }]\n",
                },
            },
        },
      ]
  - rerun: suite
    expect: { runs: [superseded], writes: 0 }
  - schedule: 15
    expect: { status: complete, vercel: { APP_MODE@preview/feat: forced } }
