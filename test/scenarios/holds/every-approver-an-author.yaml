name: A hold whose authors are all the approvers ends with a release that each approves for the other
rules: [P7]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    production:
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
      rules: [{ name: banners, match: { line: banner, action: update }, then: allow }]
plan: [&banner { id: banner, adapter: vercel, op: env, target: production, values: { BANNER: one } }]
steps:
  - { main: { author: kim }, as: kim }
  - { main: { author: robin }, as: robin, plan: [{ <<: *banner, values: { BANNER: two } }] }
  - { command: hold production --reason "Look first", as: kim }
  - { command: approve $digest, as: kim, expect: { writes: 0 } }
  - { command: approve $digest, as: robin, expect: { status: complete } }
  - main: true
    plan: [{ <<: *banner, values: { BANNER: three } }]
    expect: { status: complete, vercel: { BANNER@production: three } }
