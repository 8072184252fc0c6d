name: An explicit deployment is watched until it is ready
settings: { vercel: { outcome: READY, outcomeMs: 60000 } }
plan:
  - { id: site, adapter: vercel, op: deploy }
  - { id: cb, adapter: clerk, op: redirect_allow, url: { from: site.preview_url } }
steps:
  - open: feat
    expect: { status: complete, lines: { site: applied, cb: applied } }
