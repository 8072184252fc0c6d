name: An apply reports each unmanaged resource once and does not change it
world:
  - clerk.add: { url: https://by-hand.acme.example/ }
  - vercel.add: { key: LOOSE, branch: feat, value: theirs }
plan:
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/ }
  - { id: other, adapter: clerk, op: redirect_allow, url: https://other.acme.example/, depends_on: [cb] }
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: a } }
steps:
  - open: feat
    expect:
      status: complete
      drift:
        [{ kind: unmanaged, line: env, key: "env:preview:feat:LOOSE" }, { kind: unmanaged, line: cb, key: "~by-hand" }]
      comment: [by-hand.acme.example, LOOSE]
      writes: 4
      requests: 19
      vercel: { LOOSE@preview/feat: theirs }
  - close: true
    expect:
      kind: destroy
      status: complete
      clerk: [https://by-hand.acme.example/]
      vercel: { LOOSE@preview/feat: theirs }
