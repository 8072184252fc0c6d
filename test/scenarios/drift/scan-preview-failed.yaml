name: A scan skips a line that cannot be planned and counts consecutive failures
policy:
  version: 1
  events: { push: [preview] }
  environments: { preview: { drift: { enabled: true, schedule: 1h } } }
secrets: { KEY: one-of-a-kind }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { KEY: { secret: env://KEY }, MODE: one } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/one, depends_on: [env] }
steps:
  - main: true
    expect: { status: complete }
  - secrets: { KEY: null }
  - schedule: 15
    expect:
      status: failed
      findings:
        env: { looked: failed, failed: { step: preview, code: SECRET_UNRESOLVED, times: 1 } }
        callback: { looked: failed, failed: { step: preview, code: DEPENDENCY_BLOCKED, times: 1 } }
        apply: null
        repair: null
      found: { env: { failed: 1, drifted: [] }, callback: { failed: 1 } }
      codes: [SECRET_UNRESOLVED]
  - schedule: 60
    expect: { findings: { env: { failed: { times: 2 } } }, notices: [] }
  - secrets: { KEY: one-of-a-kind }
  - schedule: 60
    expect:
      status: complete
      findings: { env: { looked: "yes", drifted: {} } }
      found: { env: { failed: 0 }, callback: { failed: 0 } }
