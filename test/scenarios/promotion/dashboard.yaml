name: The dashboard can repair a downstream environment, but not apply a commit that has not soaked
rules: [P14]
policy:
  version: 1
  events: { push: [preview, staging] }
  environments:
    preview: {}
    staging: { after: { environment: preview, soak: 3h }, drift: { enabled: true, schedule: 1h } }
plan:
  - &env {
      id: env,
      adapter: vercel,
      op: env,
      target: preview,
      branch: live,
      values: { MODE: one },
      environments: [staging],
    }
  - &other { <<: *env, id: other, values: { OTHER: one } }
  - &db { id: db, adapter: neon, op: branch, name: soak, environments: [preview] }
steps:
  - main: true
  - schedule: 180
    expect: { vercel: { MODE@preview/live: one } }
  - edit: [{ vercel.set: { key: MODE, branch: live, value: by hand } }]
  - schedule: 60
  - checkbox: repair
    expect: { vercel: { MODE@preview/live: one } }
  - main: true
    plan: [{ <<: *env, values: { MODE: two } }, *other, *db]
  - schedule: 60
    expect: { dashboard: is soaking in preview }
  - edit: [{ vercel.set: { key: OTHER, branch: live, value: by hand } }]
  - schedule: 60
  - checkbox: repair
    expect: { writes: 0, dashboardReplies: [/lockkeeper reconcile other --env staging] }
  - checkbox: apply
    expect: { writes: 0, dashboardReplies: [is soaking in preview, Select the checkbox again] }
