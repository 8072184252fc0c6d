name: Two lines for one resource are refused by both plan and apply
rules: [I5]
plan:
  - { id: one, adapter: vercel, op: env, branch: "*", values: { MODE: ours } }
  - { id: two, adapter: vercel, op: env, branch: "*", values: { MODE: other, MORE: m } }
  - { id: three, adapter: clerk, op: redirect_allow, url: https://acme.example/three, depends_on: [two] }
steps:
  - open: feat
    unheard: true
  - command: plan
    expect:
      exit: 1
      lines:
        one: create
        two:
          status: blocked
          code: OWNED_BY_OTHER_SCOPE
          says: ["Lines one and two both declare", MODE, "!scope", Remove the resource from one]
        three: { status: blocked, code: DEPENDENCY_BLOCKED }
      writes: 0
  - push: true
    expect:
      status: failed
      lines:
        two: { status: blocked, code: OWNED_BY_OTHER_SCOPE, says: ["Lines one and two both declare", "!belongs"] }
      vercel: {}
      managed: 0
