name: A plan reports a failed deployment like an apply does, and exits 1
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: preview } }
  - { id: cb, adapter: clerk, op: redirect_allow, url: "${lines.env.preview_url}/callback" }
  - { id: last, adapter: clerk, op: redirect_allow, url: https://last.example, depends_on: [cb] }
steps:
  - open: feat
    expect: { status: partial }
  - deployment: ERROR
    unheard: true
  - command: plan
    expect:
      exit: 1
      lines:
        env: unchanged
        cb: { status: blocked, code: EXTERNAL_FAILED }
        last: { status: blocked, code: DEPENDENCY_BLOCKED }
      writes: 0
