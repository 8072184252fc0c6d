name: Accepted drift is reported without blocking releases until the acceptance expires
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: preview } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/one, depends_on: [env] }
steps:
  - open: feat
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - command: accept env --until 2h --reason "the vendor measures until tonight"
    expect:
      exit: 0
      status: complete
      lines: { env: { status: unchanged, notes: { accepted: "~left unchanged until" } }, callback: unchanged }
      drift: [{ kind: changed, line: env, says: ["Accepted by kim until", "kim", "the vendor measures until tonight"] }]
      comment: ["left unchanged until", "the vendor measures until tonight"]
      says: ["left unchanged until", "the vendor measures until tonight"]
      vercel: { MODE@preview/feat: by-hand }
      writes: 0
  - push: true
    plan:
      - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: preview, MORE: m } }
      - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/two, depends_on: [env] }
    expect: { status: complete, lines: { env: unchanged, callback: applied }, vercel: { MODE@preview/feat: by-hand } }
  - command: plan
    expect: { exit: 0, lines: { env: { status: unchanged, notes: { accepted: "~also not applied until then" } } } }
  - minutes: 125
  - push: true
    expect:
      status: failed
      lines: { env: { status: blocked, code: DRIFT_CHANGED } }
      vercel: { MODE@preview/feat: by-hand }
