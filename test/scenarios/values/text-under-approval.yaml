name: A string with a pending output is approved once, as its template
rules: [P7]
plan:
  - { id: env, adapter: vercel, op: env, values: { APP_MODE: live } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: "${lines.env.preview_url}/callback" }
steps:
  - main: true
    expect:
      status: awaiting
      lines: { env: create, callback: { status: pending } }
