name: A skipped Vercel build does not fail the preview, with or without an earlier deployment
plan:
  - { id: env, adapter: vercel, op: env, values: { MODE: one } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: { from: env.branch_url } }
steps:
  - open: feat
    expect: { status: partial }
  - deployment: CANCELED
    expect:
      status: complete
      lines: { env: { notes: { redeploy: ~due } }, callback: { status: skipped, code: BUILD_SKIPPED } }
      clerk: []
  - push: true
  - deployment: READY
    expect: { status: complete, lines: { callback: applied } }
  - push: true
    expect: { status: partial }
  - deployment: CANCELED
    expect: { status: complete, lines: { callback: unchanged }, writes: 0 }
