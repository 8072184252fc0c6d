name: A scan reports ignored drift with its reason and still detects other drift on the line
policy:
  version: 1
  events: { push: [preview] }
  environments:
    preview:
      drift:
        enabled: true
        schedule: 1h
        ignore:
          - line: env
            resource: "Vercel variable MODE (preview, branch feat)"
            reason: the vendor turns it on and off
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one, OTHER: two } }
steps:
  - main: true
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by hand } }]
  - schedule: 15
    expect:
      status: complete
      findings:
        env:
          looked: "yes"
          drifted: {}
          ignored: { "env:preview:feat:MODE": [the vendor turns it on and off] }
          news: 0
        repair: null
      notices: []
      drift: []
  - edit: [{ vercel.set: { key: OTHER, branch: feat, value: by hand } }]
  - schedule: 60
    expect:
      findings: { env: { drifted: { "env:preview:feat:OTHER": changed }, news: 1 }, repair: [env] }
      notices: [["env:preview:feat:OTHER"]]
  - edit: [{ vercel.delete: { key: MODE, branch: feat } }]
  - command: drift --branch main --installation lockkeeper --text
    expect:
      exit: 0
      says:
        - "1 drifted"
        - '? env["env:preview:feat:MODE"]'
        - "not observed"
        - "ignored, the vendor turns it on and off"
        - "!1 missing"
        - "!in sync"
      writes: 0
