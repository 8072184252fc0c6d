name: Aliases that expand too far are refused before anything is built from them
plan: |
  version: 1
  changes:
    - &a { id: a, adapter: clerk, op: redirect_allow, url: [x, x, x, x, x, x, x, x, x, x] }
    - &b { id: b, adapter: clerk, op: redirect_allow, url: [*a, *a, *a, *a, *a, *a, *a, *a, *a, *a] }
    - &c { id: c, adapter: clerk, op: redirect_allow, url: [*b, *b, *b, *b, *b, *b, *b, *b, *b, *b] }
    - &d { id: d, adapter: clerk, op: redirect_allow, url: [*c, *c, *c, *c, *c, *c, *c, *c, *c, *c] }
    - &e { id: e, adapter: clerk, op: redirect_allow, url: [*d, *d, *d, *d, *d, *d, *d, *d, *d, *d] }
    - { id: f, adapter: clerk, op: redirect_allow, url: [*e, *e, *e, *e, *e, *e, *e, *e, *e, *e] }
steps:
  - open: feat
    expect: { status: failed, problem: PLAN_TOO_LARGE, requests: 0 }
