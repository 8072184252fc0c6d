name: A wait for a Vercel build ends without any event, even after a failed poll
rules: [I11]
plan:
  - { id: env, adapter: vercel, op: env, values: { MODE: one } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: { from: env.branch_url } }
steps:
  - open: feat
    expect: { status: partial }
  - schedule: 15
    expect: { runs: [], writes: 0 }
  - edit: [{ vercel.finish: { sha: $sha } }]
  - schedule: 15
    chaos: [{ provider: vercel, on: GET /**/deployments, times: 99, fail: { status: 503 } }]
    except: { replay: a repeated poll reaches Vercel }
    expect: { runs: [] }
  - schedule: 15
    expect: { status: complete, round: 2, lines: { callback: applied } }
