name: A wait for a Vercel build fails after two hours and rolls nothing back
rules: [I11]
plan:
  - { id: env, adapter: vercel, op: env, values: { MODE: one } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: { from: env.branch_url } }
steps:
  - open: feat
    expect: { status: partial }
  - schedule: 105
    expect: { runs: [] }
  - command: retry $run
    expect: { status: partial, round: 2 }
  - schedule: 16
    expect:
      status: failed
      check: failure
      lines: { callback: { status: skipped, code: WAIT_TIMEOUT, says: [2 hours, lockkeeper run retry] } }
      vercel: { MODE@preview/feat: one }
  - edit: [{ vercel.finish: { sha: $sha } }]
  - comment: /lockkeeper retry
    expect: { status: complete }
