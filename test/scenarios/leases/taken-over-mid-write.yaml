name: A worker whose lease another run took writes nothing more, and its run ends fenced out
rules: [I9]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/, depends_on: [db] }
steps:
  - open: feat
    meanwhile:
      at: POST /projects/*/branches
      do:
        - minutes: 30
        - push: true
          expect: { status: complete, tookOver: true }
    expect: { runs: [fenced-out, complete], neon: [feat], clerk: [https://feat.acme.example/] }
