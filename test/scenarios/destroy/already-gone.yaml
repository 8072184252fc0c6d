name: An already deleted resource counts as removed
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
  - { id: other, adapter: clerk, op: redirect_allow, url: https://other.acme.example/ }
steps:
  - open: feat
    expect: { status: complete, managed: 2 }
  - edit: [{ clerk.delete: { url: https://feat.acme.example/ } }]
  - close: true
    expect:
      {
        kind: destroy,
        status: complete,
        managed: 0,
        lines: { cb: destroyed, other: destroyed },
        clerk: [],
        kept: [],
        warnings: [],
        comment: ["!Could not", "!failed"],
      }
