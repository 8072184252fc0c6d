name: A scan discards reads made while a run holds the lease and keeps earlier findings
rules: [I4]
policy:
  version: 1
  events: { push: [preview] }
  environments: { preview: { drift: { enabled: true, schedule: 1h } } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/one, depends_on: [env] }
steps:
  - main: true
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by hand } }]
  - schedule: 15
    expect: { findings: { env: { looked: "yes", drifted: { "env:preview:feat:MODE": changed } } } }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: one } }]
  - held: { minutes: 90, environment: preview }
    on: main
  - schedule: 60
    expect:
      kind: drift
      status: complete
      findings:
        { env: { looked: busy, drifted: { "env:preview:feat:MODE": changed }, news: 0 }, callback: { looked: busy } }
      found: { env: { drifted: ["env:preview:feat:MODE"], notified: 1 }, callback: {} }
      notices: []
      writes: 0
  - schedule: 60
    expect: { findings: { env: { looked: "yes", drifted: {} } }, found: { env: { drifted: [] }, callback: {} } }
