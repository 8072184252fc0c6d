name: A conflict seen by a scan during a run is discarded and cannot back an override
policy:
  version: 1
  events: { push: [preview] }
  environments: { preview: { drift: { enabled: true, schedule: 1h } } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/one, depends_on: [env] }
steps:
  - edit: [{ vercel.add: { key: MODE, branch: feat, value: of somebody else } }]
  - main: true
    expect: { status: failed, lines: { env: { code: ADOPT_REQUIRED } } }
  - held: { minutes: 30, environment: preview }
    on: main
  - schedule: 15
    expect: { status: complete, findings: { env: { looked: busy }, callback: { looked: busy } }, found: {} }
  - schedule: 60
    except: { again: the line is refused }
    expect:
      status: failed
      findings:
        env: { looked: failed, failed: { step: preview, code: ADOPT_REQUIRED, times: 1 } }
        apply: null
        repair: null
