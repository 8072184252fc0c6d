name: An apply during a scan is neither delayed nor reported as drift
rules: [I4, I9]
policy:
  version: 1
  events: { push: [preview] }
  environments: { preview: { drift: { enabled: true, schedule: 1h } } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/one, depends_on: [env] }
steps:
  - main: true
  - schedule: 60
    meanwhile:
      at: GET /v*/projects/*/env
      do:
        - main: true
          plan:
            - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: two } }
            - id: callback
              adapter: clerk
              op: redirect_allow
              url: https://feat.acme.example/one
              depends_on: [env]
          expect: { status: complete, kind: apply, lines: { env: applied } }
    except: { again: the newest run is not an apply }
    expect:
      findings: { env: { looked: busy, drifted: {}, pending: [] }, apply: null, repair: null }
      notices: []
