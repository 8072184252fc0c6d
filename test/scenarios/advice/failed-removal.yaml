name: Undo after a failed rollback and retry after a failed prune remove only what was left
plan:
  - &main { id: main, adapter: neon, op: branch, name: keep }
steps:
  - open: feat
  - push: true
    plan:
      - *main
      - &extra { id: extra, adapter: neon, op: branch, name: extra }
      - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/, depends_on: [extra] }
    chaos:
      - { provider: clerk, on: POST /redirect_urls, fail: { status: 422, message: no } }
      - &refused { provider: neon, on: DELETE /projects/*/branches/*, times: 9, fail: { status: 500 } }
    expect: { lines: { extra: { code: ROLLBACK_FAILED } } }
  - comment: /lockkeeper undo $run
    expect: { status: complete, neon: [keep] }
  - push: true
    plan: [*main, *extra]
  - push: true
    plan: [*main]
    expect: { check: { says: "run `lockkeeper resource prune extra --pr 1 --installation lockkeeper`" } }
  - command: prune extra
    chaos: [*refused]
    expect: { lines: { extra: { code: DESTROY_FAILED } } }
  - comment: /lockkeeper retry $run
    expect: { kind: prune, status: complete, neon: [keep] }
