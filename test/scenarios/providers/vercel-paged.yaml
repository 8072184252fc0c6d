name: Paginated lists are read completely
settings: { vercel: { pageSize: 1 }, neon: { pageSize: 1 }, clerk: { pageSize: 1 } }
world:
  - { neon.create: { name: feat } }
  - { neon.create: { name: z-last } }
  - { clerk.add: { url: https://feat.acme.example/ } }
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
steps:
  - open: feat
    expect: { status: complete, lines: { db: unchanged, cb: unchanged }, writes: 0 }
