name: Projects, an orphan's label names its project while the plan has a namesake elsewhere
world: [{ vercel.addProject: { name: admin } }]
plan: &storefront [{ id: env, adapter: vercel, op: env, values: { MODE: a } }]
steps:
  - open: feat
  - push: true
    plan: [{ id: env, adapter: vercel, op: env, provider: { project: admin }, values: { MODE: a } }]
    expect: { comment: "branch feat) in project prj_Qm4tT8cVb2XyLw6RkZs1HdNf3PaE is no longer" }
  - { push: true, expect: { comment: "branch feat) in project prj_Qm4tT8cVb2XyLw6RkZs1HdNf3PaE is no longer" } }
  - push: true
    plan: *storefront
    expect: { comment: "branch feat) in project admin is no longer" }
  - { command: show --pr 1, expect: { says: ["in project admin", "!in project prj_"] } }
  - { command: prune env, as: kim, expect: { says: "branch feat) in project admin" } }
