name: A drift read returns live or recorded state for the default branch without writing
rules: [I4]
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one, OTHER: two } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/one, depends_on: [env] }
policy: { version: 1, events: { push: [preview] } }
steps:
  - main: true
    expect: { status: complete, kind: apply }
  - command: drift --branch main --installation lockkeeper --text
    expect:
      exit: 0
      kind: drift
      writes: 0
      says:
        - "Plan main in preview, scope main: 3 in sync"
        - '= env["env:preview:feat:MODE"]'
        - '= callback["redirect:https://feat.acme.example/one"]'
      notices: []
  - edit:
      - { vercel.set: { key: MODE, branch: feat, value: by hand } }
      - { clerk.delete: { url: https://feat.acme.example/one } }
  - command: drift --branch main --installation lockkeeper --text --fail-on-drift
    expect:
      exit: 1
      code: DRIFT_FOUND
      writes: 0
      says:
        - "1 in sync, 1 drifted, 1 missing"
        - '~ env["env:preview:feat:MODE"]'
        - "- callback["
        - '= env["env:preview:feat:OTHER"]'
  - command: drift --branch main --installation lockkeeper --resource callback
    expect: { exit: 0, writes: 0, says: ['"status": "missing"', '!"status": "drifted"'] }
  - command: drift --branch main --installation lockkeeper --read state --text
    expect: { exit: 0, runs: [], requests: 0, says: ["3 recorded", ". callback[", "!drifted"] }
