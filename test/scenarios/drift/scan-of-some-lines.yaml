name: Lines outside drift.lines are neither scanned nor reported as orphans
policy:
  version: 1
  events: { push: [preview] }
  environments: { preview: { drift: { enabled: true, schedule: 1h, lines: [callback] } } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/one }
steps:
  - main: true
  - edit:
      - { vercel.set: { key: MODE, branch: feat, value: by hand } }
      - { clerk.delete: { url: https://feat.acme.example/one } }
  - schedule: 15
    expect:
      status: complete
      findings:
        partial: true
        callback: { drifted: { "redirect:https://feat.acme.example/one": missing } }
        env: null
        repair: [callback]
      found: { callback: { notified: 1 } }
      drift: [{ kind: missing, line: callback }]
      notices: [["redirect:https://feat.acme.example/one"]]
