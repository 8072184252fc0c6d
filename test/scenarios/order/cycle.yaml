name: A dependency cycle is reported with its path before any provider call
plan:
  - { id: a, adapter: clerk, op: redirect_allow, url: https://a.acme.example/, depends_on: [b] }
  - { id: b, adapter: clerk, op: redirect_allow, url: https://b.acme.example/, depends_on: [a] }
steps:
  - open: feat
    expect: { status: failed, problem: { code: REF_CYCLE, says: [a, b] }, requests: 0, comment: a, check: failure }
  - command: plan
    expect: { exit: 2, code: REF_CYCLE }
