name: A refusal stops the run and rolls back exactly as a failure does
world: [{ clerk.add: { url: https://feat.acme.example/ } }]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: env, adapter: vercel, op: env, branch: feat, values: { NEXT_PUBLIC_X: mine }, depends_on: [db] }
steps:
  - edit: [{ vercel.add: { key: NEXT_PUBLIC_X, branch: feat, value: theirs } }]
  - open: feat
    expect:
      status: failed
      lines: { db: rolled_back, env: { status: blocked, code: ADOPT_REQUIRED } }
      neon: []
      vercel: { NEXT_PUBLIC_X@preview/feat: theirs }
