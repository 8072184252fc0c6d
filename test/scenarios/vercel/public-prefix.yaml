name: Public Vercel variables are never made sensitive, even for a team that requires it
rules: [I3]
settings: { vercel: { enforceSensitive: refuse } }
plan: [{ id: env, adapter: vercel, op: env, values: { NEXT_PUBLIC_URL: one, REGION: two } }]
steps:
  - open: feat
    expect: { status: complete }
  - push: true
    plan:
      - id: env
        adapter: vercel
        op: env
        sensitive: true
        values: { NEXT_PUBLIC_URL: three, REGION: two, vite_mode: four }
    expect: { status: complete, warnings: [] }
  - push: true
    plan:
      - id: env
        adapter: vercel
        op: env
        sensitive: [vite_mode, REGION]
        values: { NEXT_PUBLIC_URL: three, REGION: two, vite_mode: four }
    expect:
      status: complete
      writes: 0
      warnings: [{ code: SECRET_READABLE, says: is a literal }, { code: SECRET_READABLE, says: public prefix }]
