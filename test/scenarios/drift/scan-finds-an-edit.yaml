name: A scheduled scan notifies once for each distinct drift
rules: [I1, I4, I10]
policy:
  version: 1
  events: { push: [preview] }
  environments: { preview: { drift: { enabled: true, schedule: 1h } } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/one, depends_on: [env] }
steps:
  - main: true
    expect: { status: complete, kind: apply }
  - schedule: 15
    expect:
      kind: drift
      status: complete
      scope: main
      findings:
        by: schedule
        env: { looked: "yes", drifted: {}, pending: [] }
        callback: { looked: "yes", pending: [] }
        apply: null
        repair: null
      found: { env: { drifted: [], notified: 0, clean: true }, callback: { drifted: [], notified: 0, clean: true } }
      notices: []
      writes: 0
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by hand } }]
  - schedule: 15
    expect: { findings: null, requests: 0 }
  - schedule: 45
    expect:
      kind: drift
      status: complete
      findings:
        env: { looked: "yes", news: 1, drifted: { "env:preview:feat:MODE": changed }, pending: [] }
        callback: { looked: "yes" }
        apply: null
        repair: [env]
      found: { env: { drifted: ["env:preview:feat:MODE"], notified: 1, clean: true }, callback: { drifted: [] } }
      notices: [["env:preview:feat:MODE"]]
      drift: [{ kind: changed, line: env }]
      writes: 0
  - schedule: 60
    expect: { kind: drift, findings: { env: { news: 0, drifted: { "env:preview:feat:MODE": changed } } }, notices: [] }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by another hand } }]
  - schedule: 60
    expect: { findings: { env: { news: 1 } }, notices: [["env:preview:feat:MODE"]] }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: one } }]
  - schedule: 60
    expect:
      findings: { env: { drifted: {}, news: 0 }, repair: null }
      found: { env: { drifted: [], notified: 0 }, callback: {} }
      notices: []
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by another hand } }]
  - schedule: 60
    expect: { findings: { env: { news: 1 } }, notices: [["env:preview:feat:MODE"]] }
  - command: runs
    expect: { exit: 0, says: ["apply    complete", "Latest drift scans:", "drift    complete", "preview/main"] }
