name: A failed run lists each remaining update and deletes what it created
rules: [I2]
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { FIRST: one, SECOND: one, SAME: one } }
steps:
  - open: feat
    expect: { status: complete }
  - push: true
    plan:
      - { id: env, adapter: vercel, op: env, branch: feat, values: { FIRST: two, SECOND: two, SAME: one, THIRD: new } }
      - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/, depends_on: [env] }
    chaos: [{ provider: clerk, on: POST /redirect_urls, fail: { status: 422, message: no } }]
    expect:
      status: failed
      notUndone: ["~FIRST", "~SECOND"]
      vercel: { FIRST@preview/feat: two, SECOND@preview/feat: two, SAME@preview/feat: one }
