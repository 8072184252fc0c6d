name: A merge removes the preview and requests approval for production
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: "https://${ctx.env}.acme.example/" }
steps:
  - open: feat
    expect: { status: complete, clerk: [https://preview.acme.example/] }
  - merge: true
    expect: { runs: [complete, awaiting], clerk: [] }
  - command: approve $digest
    as: robin
    expect: { status: complete, clerk: [https://production.acme.example/] }
