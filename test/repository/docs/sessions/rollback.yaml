name: What a failed run could not remove is named, and goes with the next destroy
rules: [R1.59]
plan:
  - { id: database, adapter: neon, op: branch, name: feat }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/, depends_on: [database] }
steps:
  - open: feat
    unheard: true
  - command: apply --pr 1 --stack lockkeeper
    chaos:
      - { provider: clerk, on: POST /**, fail: { status: 422 } }
      - { provider: neon, on: DELETE /**, fail: { status: 400 } }
    expect: { exit: 1, status: failed, lines: { database: { status: rollback_failed } } }
  - command: destroy --pr 1 --stack lockkeeper
    expect: { exit: 0, status: complete, neon: [] }
