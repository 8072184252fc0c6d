name: A failed rollback fails the run and names the resource
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/, depends_on: [db] }
steps:
  - open: feat
    chaos:
      - { provider: clerk, on: POST /redirect_urls, fail: { status: 422, message: no } }
      - { provider: neon, on: DELETE /projects/*/branches/*, times: 9, fail: { status: 500 } }
    expect:
      status: failed
      lines: { db: { status: rollback_failed, code: ROLLBACK_FAILED, says: feat } }
      neon: [feat]
      ledger: { db: [lockkeeper branch:feat] }
  - close: true
    expect: { kind: destroy, status: complete, neon: [] }
