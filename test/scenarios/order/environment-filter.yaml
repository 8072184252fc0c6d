name: Lines for other environments are excluded
plan:
  - { id: here, adapter: clerk, op: redirect_allow, url: https://here.acme.example/ }
  - { id: there, adapter: clerk, op: redirect_allow, url: https://there.acme.example/, environments: [production] }
steps:
  - open: feat
    expect:
      { status: complete, clerk: [https://here.acme.example/], lines: { here: applied }, report: { lines: ["*"] } }
