name: An allow rule does not follow its line id to another resource, even over two releases
rules: [I7]
policy:
  version: 1
  environments:
    production:
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      slack: { channel: C0RELEASES }
      rules: [{ name: banners, match: { line: banner }, then: allow }]
plan:
  - { id: banner, adapter: vercel, op: env, target: production, values: { BANNER: one } }
  - { id: api, adapter: vercel, op: env, target: production, values: { API_URL: ours } }
steps:
  - main: true
  - { command: approve $digest, as: robin }
  - main: true
    plan:
      - { id: banner, adapter: vercel, op: env, target: production, values: { BANNER: two, NODE_OPTIONS: x } }
      - { id: api, adapter: vercel, op: env, target: production, values: { API_URL: ours } }
    expect:
      status: awaiting
      writes: 0
      check: { says: ["line banner has not written this resource in a finished release", "allowed by rule"] }
      card: ["the plan needs approval", NODE_OPTIONS]
  - minutes: 1
  # The ids are swapped. Nothing changes at the provider, so nobody is asked.
  - main: true
    plan:
      - { id: api, adapter: vercel, op: env, target: production, values: { BANNER: one } }
      - { id: banner, adapter: vercel, op: env, target: production, values: { API_URL: ours } }
    expect: { writes: 0 }
  - main: true
    plan:
      - { id: text, adapter: vercel, op: env, target: production, values: { BANNER: one } }
      - { id: url, adapter: vercel, op: env, target: production, values: { API_URL: ours } }
    expect: { status: complete, writes: 0 }
  - main: true
    plan:
      - { id: text, adapter: vercel, op: env, target: production, values: { BANNER: one } }
      - { id: banner, adapter: vercel, op: env, target: production, values: { API_URL: ours } }
    expect: { status: complete, writes: 0 }
  - main: true
    plan:
      - { id: text, adapter: vercel, op: env, target: production, values: { BANNER: one } }
      - { id: banner, adapter: vercel, op: env, target: production, values: { API_URL: theirs } }
    expect: { status: awaiting, vercel: { API_URL@production: ours } }
  - { command: approve $digest, as: robin }
  - main: true
    plan:
      - { id: text, adapter: vercel, op: env, target: production, values: { BANNER: one } }
      - { id: banner, adapter: vercel, op: env, target: production, values: { API_URL: next } }
    expect: { status: complete, report: { ruling: { verdict: allow, allowedBy: [banners] } } }
