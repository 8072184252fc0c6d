name: A destroy resumes after a crash and deletes nothing twice
rules: [I8]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/, depends_on: [db] }
steps:
  - open: feat
  - close: true
    fault: { of: provider.fetch, after: 1, line: cb, is: after }
    expect: { kind: destroy, status: complete, neon: [], clerk: [], managed: 0 }
