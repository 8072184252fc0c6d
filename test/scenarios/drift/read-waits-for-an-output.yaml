name: A drift read names the output that a line is waiting for
rules: [I4]
policy: { version: 1, events: { push: [preview] } }
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: callback, adapter: clerk, op: redirect_allow, url: { from: env.preview_url } }
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }
steps:
  - main: true
    chaos: [{ provider: neon, on: POST /projects/*/branches, fail: { status: 400 } }]
    expect: { status: failed }
  - command: drift --env preview
    expect:
      exit: 0
      writes: 0
      says: ['"reason": "preview-failed"', "It waits for env.preview_url, which is not known yet."]
