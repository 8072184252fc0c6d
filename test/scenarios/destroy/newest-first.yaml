name: Destroy goes newest first, dependents before what they use
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/, depends_on: [db] }
steps:
  - open: feat
  - close: true
    expect:
      {
        kind: destroy,
        status: complete,
        managed: 0,
        lines: { db: destroyed, cb: destroyed },
        writes: ["DELETE /redirect_urls/*", "DELETE /projects/*/branches/*"],
        comment: removed,
      }
