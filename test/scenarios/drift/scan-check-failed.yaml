name: A provider failure is reported and keeps earlier findings
policy:
  version: 1
  events: { push: [preview] }
  environments: { preview: { drift: { enabled: true, schedule: 1h } } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }
steps:
  - main: true
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by hand } }]
  - schedule: 15
    expect: { findings: { env: { looked: "yes", news: 1 } } }
  - schedule: 60
    chaos: [{ provider: vercel, on: GET /v*/projects/*/env, times: 40, fail: { status: 503 } }]
    expect:
      status: failed
      findings:
        env:
          looked: failed
          failed: { step: check, code: PROVIDER_TRANSIENT, times: 1 }
          drifted: { "env:preview:feat:MODE": changed }
          news: 0
        repair: [env]
      found: { env: { failed: 1, drifted: ["env:preview:feat:MODE"], notified: 1 } }
      notices: []
  - schedule: 60
    expect:
      { status: complete, findings: { env: { looked: "yes", news: 0 } }, found: { env: { failed: 0, notified: 1 } } }
