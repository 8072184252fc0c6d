name: A line with two dependencies runs after both, and is removed before both
plan:
  - { id: left, adapter: clerk, op: redirect_allow, url: https://left.acme.example/, depends_on: [top] }
  - { id: right, adapter: neon, op: branch, name: right, depends_on: [top] }
  - { id: top, adapter: neon, op: branch, name: top }
  - { id: bottom, adapter: vercel, op: env, branch: feat, values: { A: one }, depends_on: [left, right] }
steps:
  - open: feat
    backwards: true
    expect: { status: complete, lines: { bottom: applied } }
  - close: true
    backwards: true
    expect: { kind: destroy, status: complete, neon: [], clerk: [], vercel: {} }
