name: A deployment that never finishes times out
plan:
  - { id: site, adapter: vercel, op: deploy }
steps:
  - open: feat
    expect: { status: failed, lines: { site: { code: WAIT_TIMEOUT } } }
