name: A rollback keeps and reports an externally recreated resource
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours }, depends_on: [cb] }
steps:
  - edit: [{ vercel.add: { key: MODE, branch: feat, value: theirs } }]
  - open: feat
    meanwhile:
      at: GET /v*/projects/*/env
      do: [{ edit: [{ clerk.recreate: { url: https://feat.acme.example/ } }] }]
    expect:
      status: failed
      managed: 0
      clerk: [https://feat.acme.example/]
      lines: { cb: { status: rolled_back }, env: { code: ADOPT_REQUIRED } }
      kept: ["~recreated outside"]
      comment: [1 resource kept, "**Kept**", recreated outside]
