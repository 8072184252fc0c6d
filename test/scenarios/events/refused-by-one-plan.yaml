name: A comment accepted by one plan and refused by another gets a reply naming the refusal
policy:
  version: 1
  plans: [{ name: main, path: release.plan.yaml }, { name: live, path: live.plan.yaml }]
  environments: { production: { approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] } }
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: ours } }]
steps:
  - edit: [{ vercel.add: { key: MODE, branch: feat, value: theirs } }]
  - open: feat
    files:
      {
        live.plan.yaml: "version: 1\nproviders: { vercel: { project: prj_Qm4tT8cVb2XyLw6RkZs1HdNf3PaE, team: team_7GhJk2LmNp4QrSt6UvWx8YzA } }\nchanges: [{ id: env, adapter: vercel, op: env, target: production, values: { MODE: live } }]\n",
      }
  - comment: /lockkeeper adopt env
    as: kim
    expect:
      log: override recorded
      comment: [kim’s `adopt env` was not accepted, "live.plan.yaml` in `preview`", NOT_AN_APPROVER]
