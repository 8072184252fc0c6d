name: A plan says where each value comes from, and shows none that is sensitive
rules: [I1]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - id: env
    adapter: vercel
    op: env
    branch: feat
    values:
      MODE: preview
      URL: { from: db.connection_string }
      HOST: "https://${lines.db.host}/x"
      KEY: { secret: env://STRIPE_KEY }
  - { id: cb, adapter: clerk, op: redirect_allow, url: "${lines.env.preview_url}/callback" }
secrets: { STRIPE_KEY: sk_live_never_shown_1 }
steps:
  - open: feat
    expect: { status: partial }
  - command: plan
    expect:
      exit: 0
      lines:
        env:
          status: unchanged
          report:
            inputs:
              branch: { state: literal, value: feat }
              values.MODE: { state: literal, value: preview }
              values.URL: { state: resolved, value: null, ref: db.connection_string, dependsOn: [db], sensitive: true }
              values.HOST:
                state: resolved
                value: "~https://"
                ref: "https://${lines.db.host}/x"
                dependsOn: [db]
                sensitive: false
              values.KEY: { state: secret, value: null, ref: env://STRIPE_KEY, sensitive: true }
        cb:
          status: pending
          waitingOn: env
          report:
            inputs:
              url:
                state: pending
                value: null
                ref: "${lines.env.preview_url}/callback"
                dependsOn: [env]
                sensitive: false
