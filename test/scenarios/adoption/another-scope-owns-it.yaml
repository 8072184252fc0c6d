name: A resource owned by another scope is never changed, even with an adoption override
plan: [{ id: env, adapter: vercel, op: env, branch: "*", values: { MODE: owners } }]
steps:
  - open: owner
  - open: guest
    plan: [{ id: env, adapter: vercel, op: env, branch: "*", values: { MODE: guests } }]
    expect: { status: failed, lines: { env: { status: blocked, code: OWNED_BY_OTHER_SCOPE, says: [pr-] } }, writes: 0 }
  - command: adopt env
    on: guest
    expect: { exit: 1, lines: { env: { code: OWNED_BY_OTHER_SCOPE } }, writes: 0, vercel: { "MODE@preview": owners } }
