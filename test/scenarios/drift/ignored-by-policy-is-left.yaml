name: Every push keeps and reports ignored drift while applying other lines
policy:
  version: 1
  environments:
    preview:
      drift:
        ignore:
          - line: env
            resource: "Vercel variable MODE (preview, branch feat)"
            reason: the vendor turns it on and off
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one, OTHER: two } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/one, depends_on: [env] }
steps:
  - open: feat
    expect: { status: complete, lines: { env: { status: applied, notes: { ignored: null } } } }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by hand } }]
  - push: true
    plan:
      - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one, OTHER: two } }
      - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/two, depends_on: [env] }
    expect:
      status: complete
      lines:
        env:
          status: unchanged
          notes: { ignored: "~Vercel variable MODE (preview, branch feat): the vendor turns it on and off" }
        callback: applied
      drift: [{ kind: orphan, line: callback }]
      comment: ["ignored: ", "the vendor turns it on and off"]
      vercel: { MODE@preview/feat: by hand, OTHER@preview/feat: two }
  - command: plan
    expect:
      exit: 0
      status: complete
      lines: { env: { status: unchanged, notes: { ignored: "~the vendor turns it on and off" } } }
      says: [the vendor turns it on and off]
  - push: true
    plan:
      - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one, OTHER: three } }
      - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/two, depends_on: [env] }
    expect:
      status: complete
      lines: { env: { status: applied, notes: { ignored: "~the vendor turns it on and off" } }, callback: unchanged }
      vercel: { MODE@preview/feat: by hand, OTHER@preview/feat: three }
  - edit: [{ vercel.set: { key: OTHER, branch: feat, value: by hand } }]
  - push: true
    expect:
      status: failed
      lines: { env: { status: blocked, code: DRIFT_CHANGED } }
      vercel: { OTHER@preview/feat: by hand }
