name: Changing a line's project leaves an orphan in the former one, and the policy checks the merged block
world: [{ vercel.addProject: { name: admin } }, { vercel.addProject: { name: billing } }]
policy:
  version: 1
  environments:
    production: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] }
    preview: { providers: { vercel: [{ project: prj_Qm4tT8cVb2XyLw6RkZs1HdNf3PaE }, { project: admin }] } }
plan: [{ id: env, adapter: vercel, op: env, values: { MODE: a } }]
steps:
  - open: feat
  - push: true
    plan: [{ id: env, adapter: vercel, op: env, provider: { project: billing }, values: { MODE: a } }]
    expect: { status: failed, problem: POLICY_DENIED, requests: 0 }
  - push: true
    plan: [{ id: env, adapter: vercel, op: env, provider: { project: admin }, values: { MODE: a } }]
    expect:
      status: complete
      drift: [{ kind: orphan, line: env }]
      vercel: { MODE@preview/feat: a, admin:MODE@preview/feat: a }
  - command: prune env
    as: kim
    expect: { vercel: { MODE@preview/feat: null, admin:MODE@preview/feat: a } }
  - close: true
    expect: { vercel: { admin:MODE@preview/feat: null } }
