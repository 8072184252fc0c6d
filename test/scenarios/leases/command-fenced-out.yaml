name: A command whose lease another run took exits 3
host: machine
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/, depends_on: [db] }
steps:
  - open: feat
    unheard: true
  - command: apply
    meanwhile:
      at: POST /projects/*/branches
      do:
        - minutes: 30
        - command: apply
          expect: { exit: 0, status: complete }
    expect: { exit: 3, code: LOCK_LOST }
