name: A commit pushed during a run is applied after it
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: one } }
steps:
  - open: feat
    meanwhile:
      at: POST /**/env
      do:
        - push: true
          undelivered: true
          plan:
            - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: two } }
    expect: { runs: [complete, complete], vercel: { APP_MODE@preview/feat: two } }
