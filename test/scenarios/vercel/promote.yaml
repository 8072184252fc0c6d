name: Vercel serves new code only after approval, built with the new variables
rules: [P7, P8]
settings: { vercel: { outcome: READY, outcomeMs: 720000 } }
world: [{ vercel.project: { autoAssignCustomDomains: false } }]
secrets: { API_KEY: canary-first-5f1c9a }
plan:
  - { id: release, adapter: vercel, op: promote }
  - { id: env, adapter: vercel, op: env, sensitive: true, values: { API_KEY: { secret: "env://API_KEY" } } }
steps:
  - main: true
    expect: { status: awaiting, writes: 0, warnings: [] }
  - minutes: 13
  - command: approve $digest
    as: robin
    expect:
      status: complete
      questions: 1
      lines: { release: applied }
      # The result names the replaced commit, although the line last read Vercel after the promotion.
      says: 'commit: "dd82869'
      writes: [POST /**/env, POST /**/deployments, POST /**/promote/*, PATCH /v9/projects/*]
      live: { code: tip, hasValues: true, automatic: false }
  - main: true
  - minutes: 13
  - command: reject $digest
    as: robin
    expect: { status: rejected, writes: 0 }
  - main: true
    expect:
      status: awaiting
      lines: { release: { changes: ['"before":{"state":"literal"', "!automatic"] } }
      live: { code: earlier }
  - command: approve $digest
    as: robin
    expect: { status: complete, drift: [], live: { code: tip, hasValues: true, automatic: false } }
